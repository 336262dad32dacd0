import { createAppAuth } from '@octokit/auth-app';
import { Octokit } from '@octokit/core';
import type { EmitterWebhookEvent } from '@octokit/webhooks';
import { type Handler, secret, tables } from 'oncehook';
import { logger } from './observability.ts';

/** Labels a new issue and counts it for its repository. */
export const triageIssue: Handler<EmitterWebhookEvent<'issues.opened'>['payload']> = async (event, work) => {
  const { installation, issue, repository } = event.body;

  // Only deliveries to an installed App have an installation. The sample from `oncehook send` has none.
  if (installation !== undefined) {
    // GitHub has no idempotency keys, but adding a label is safe to repeat after a crash.
    await work.step('label', async () => {
      const { appId, privateKey } = JSON.parse(await secret('githubApp'));
      const auth = { appId, privateKey, installationId: installation.id };
      // Give a short timeout only to calls that are safe to repeat. GitHub may still act on an aborted request.
      const request = { signal: AbortSignal.timeout(5000) };
      const octokit = new Octokit({ authStrategy: createAppAuth, auth, request });
      try {
        await octokit.request('POST /repos/{owner}/{repo}/issues/{issue_number}/labels', {
          owner: repository.owner.login,
          repo: repository.name,
          issue_number: issue.number,
          labels: ['needs-triage'],
        });
      } catch (error) {
        if (!isGone(error)) throw error;
        // GitHub also responds with 404 to another App's credentials. A retry succeeds once they are corrected.
        const recipient = event.headers['x-github-hook-installation-target-id'];
        if (recipient !== String(appId))
          throw new Error(`The event is for App ${recipient}, but the credentials have appId ${appId}.`);
        logger.warn('label skipped: installation or issue not found', { delivery: event.id, issue: issue.number });
      }
    });
  }

  work.write({
    Update: {
      TableName: tables.repositories,
      Key: { repositoryId: repository.id },
      UpdateExpression: 'ADD issuesOpened :one',
      ExpressionAttributeValues: { ':one': 1 },
    },
  });
  logger.info('issue triaged', { delivery: event.id, repository: repository.full_name, issue: issue.number });
};

/** Whether GitHub did not find the installation, the repository or the issue. */
const isGone = (error: unknown): boolean =>
  error instanceof Error && 'status' in error && (error.status === 404 || error.status === 410);

import type { EmitterWebhookEvent } from '@octokit/webhooks';
import { defineSources, github } from 'oncehook';
import { hooks } from './observability.ts';
import { triageIssue } from './triage-issue.ts';

export const sources = defineSources(
  { github: { provider: github<EmitterWebhookEvent>(), on: { 'issues.opened': triageIssue } } },
  hooks,
);

import { randomBytes } from 'node:crypto';
import { accessSync, constants, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import { CloudWatchLogsClient } from '@aws-sdk/client-cloudwatch-logs';
import { S3Client } from '@aws-sdk/client-s3';
import type { Session } from '../../../cli/aws/deployment-target.ts';
import type { Terminal } from '../../../cli/base/ports.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { createOutsideProject } from '../../support/packages/outside-project.ts';
import { openAccount } from './account.ts';
import { createCdkProject } from './cdk-project.ts';
import { type CheckResult, createChecklist, describeError } from './checklist.ts';
import { deleteStack, LEFT_BY_AWS } from './delete-stack.ts';
import { type FoundError, findErrors } from './find-errors.ts';
import { deleteCommand, describePlan } from './plan.ts';
import { createProvider } from './provider.ts';
import { countVerdicts, renderReport } from './report.ts';
import { runChecks } from './run-checks.ts';
import { runProgram } from './run-program.ts';
import { createWaits, limitsOf } from './waits.ts';

export interface VerifyOptions {
  readonly yes: boolean;
  readonly keep: boolean;
  readonly build: boolean;
  readonly report: string;
}

const root = resolve(import.meta.dirname, '../../..');
const STACK_POLL_MS = 2000;

/** A request that the CDK sent just before it was stopped can still create the stack. */
const LAST_REQUEST_MS = 5000;

/** How long the errors are read if the user has already interrupted the run. */
const INTERRUPTED_ERRORS_MS = 10_000;

/** CloudWatch Logs can throttle the reading of every log at once. */
const LOG_REQUEST_ATTEMPTS = 8;

/** Deploys, checks, deletes and reports. @returns Whether nothing failed. */
export async function verify(
  session: Session,
  options: VerifyOptions,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<boolean> {
  if (!options.yes && !terminal.isInteractive) throw new UserError('Run this command in a terminal, or pass --yes.');
  // A mistake in the path must not lose the results of a finished run.
  if (!canWrite(options.report)) throw new UserError(`The report cannot be written to ${options.report}.`);
  const account = await openAccount(session);
  const stack = `OncehookVerify-${randomBytes(4).toString('hex')}`;

  terminal.print('Building the stack. Nothing is created yet.');
  if (options.build) {
    await runProgram('The build', ['npm', 'run', '--silent', 'build:package'], { cwd: root, env: process.env, signal });
  }
  using installed = createOutsideProject(root);
  const project = createCdkProject(installed.folder, account, stack, signal);
  for (const line of describePlan(account, stack, await project.synthesize(), options.keep)) terminal.print(line);
  if (!options.yes && !/^y(es)?$/i.test((await terminal.ask('Deploy it? [y/N] ')).trim())) {
    throw new UserError('Cancelled. Nothing was created.');
  }

  const startedAt = new Date();
  const print = ({ verdict, name, detail }: CheckResult): void => {
    for (const line of `${verdict.padEnd(11)}  ${name}: ${detail}`.split('\n')) terminal.print(line);
  };
  const checklist = createChecklist(account.endpoint, signal, print);
  const waits = createWaits(
    { now: Date.now, sleep: (ms) => delay(ms, undefined, { signal }) },
    limitsOf(account.endpoint),
  );
  let cleanup: CheckResult = { name: 'cleanup', verdict: 'not checked', detail: 'The stack was kept.' };
  let errors: readonly FoundError[] = [];
  try {
    terminal.print('Deploying. This takes a few minutes, and a check can then wait 20 minutes for CloudWatch.');
    const provider = createProvider(waits, signal);
    await runChecks({ stack, session, project, waits, provider }, checklist, account.endpoint);
    // A failing check is silent for ten minutes, so the user may have interrupted one.
    if (signal.aborted || checklist.results().some(({ verdict }) => verdict === 'fail')) {
      terminal.print("Reading the stack's errors for the report.");
      errors = await findErrors({
        cloudFormation: new CloudFormationClient(session.clientConfig()),
        logs: new CloudWatchLogsClient({ ...session.clientConfig(), maxAttempts: LOG_REQUEST_ATTEMPTS }),
        stack,
        since: startedAt,
        limitMs: signal.aborted ? INTERRUPTED_ERRORS_MS : waits.errorsMs,
        // Only a Ctrl-C that comes during the reading ends it.
        signal: signal.aborted ? new AbortController().signal : signal,
      });
    }
  } finally {
    if (!options.keep) {
      if (signal.aborted) await delay(LAST_REQUEST_MS);
      cleanup = await cleanUp(session, stack, terminal).then(
        (existed) => ({
          name: 'cleanup',
          verdict: 'pass',
          detail: `The stack was ${existed ? 'deleted' : 'never created'}.`,
        }),
        (error: unknown) => ({ name: 'cleanup', verdict: 'fail', detail: describeError(error) }),
      );
    }
    print(cleanup);
    if (cleanup.verdict !== 'pass') terminal.print(`To delete the stack, run: ${deleteCommand(stack, session)}`);
  }

  const results = [...checklist.results(), cleanup];
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { endpoint } = account;
  const { region } = session;
  writeFileSync(options.report, renderReport({ version, endpoint, region, startedAt, results, errors }));
  terminal.print(`${countVerdicts(results)}, on ${endpoint}. The report is in ${options.report}.`);
  if (endpoint === 'AWS') terminal.print('Please read it, and share it in an issue, whatever its result.');
  return results.every(({ verdict }) => verdict !== 'fail');
}

function canWrite(file: string): boolean {
  try {
    const existing = statSync(file, { throwIfNoEntry: false });
    accessSync(existing === undefined ? dirname(file) : file, constants.W_OK);
    return file !== '' && existing?.isDirectory() !== true;
  } catch {
    return false;
  }
}

/** Deletes a stack that this command created, and says what AWS keeps. @returns Whether the stack existed. */
export async function cleanUp(session: Session, stack: string, terminal: Terminal): Promise<boolean> {
  const deps = {
    cloudFormation: new CloudFormationClient(session.clientConfig()),
    s3: new S3Client(session.clientConfig()),
    pause: () => delay(STACK_POLL_MS),
    note: terminal.print,
  };
  const existed = await deleteStack(deps, stack);
  if (existed) terminal.print(`Deleted ${stack}. ${LEFT_BY_AWS}`);
  return existed;
}

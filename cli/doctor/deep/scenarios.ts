import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { COPIES, REQUEUES, type Scenario } from '../../../lambda/core/self-test.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { plural } from '../../base/printable.ts';
import { type Finding, ok, runCheck, warn } from '../check.ts';
import { buildEvent, deleteEvent, type RunDeps, resultOf, type SyntheticEvent, waitUntil } from './synthetic-run.ts';

/** Returns a description of what was verified. @throws UserError with the cause if the verification fails. */
type Verify = (deps: RunDeps, event: SyntheticEvent, outcomes: readonly string[]) => Promise<string>;

/** Sends one event after another, up to the first failure, and then deletes them. */
export async function* runScenarios(deps: RunDeps): AsyncIterable<readonly Finding[]> {
  const steps: readonly (readonly [string, Scenario, Verify])[] = [
    ['concurrent copies', 'duplicates', oneCommit],
    ['guarded read', 'conflict', rerun],
    ['queued event', (await hasOnlyOwnConsumer(deps)) ? 'consumed' : 'dispatched', throughOutbox],
    ['requeued event', 'requeued', requeued],
    ['large body', 'large', roundTrip],
  ];
  const sent: SyntheticEvent[] = [];
  for (const [check, scenario, verify] of steps) {
    const event = buildEvent(deps, scenario);
    sent.push(event);
    const findings = await runCheck(check, async () => {
      const { problems, outcomes = [] } = await deps.access.invoke('receive', {
        step: 'deliver',
        scenario,
        body: event.body,
      });
      ensure(problems.length === 0, problems.join('; '));
      return [ok(check, await verify(deps, event, outcomes))];
    });
    yield findings;
    if (deps.interruption.aborted || findings.some(({ verdict }) => verdict === 'fail')) break;
  }
  yield await runCheck(
    'cleanup',
    async (check) => {
      await Promise.all(sent.map((event) => deleteEvent(deps, event)));
      return [ok(check, `deleted ${plural(sent.length, 'synthetic event')}`)];
    },
    warn,
  );
}

/**
 * Whether only Oncehook's consumer reads the outbox queue. Any other reader would mistake a synthetic message for a
 * real one.
 */
async function hasOnlyOwnConsumer({ deployment, access }: RunDeps): Promise<boolean> {
  const { 'outbox queue': readers = [] } = await (await deployment.inspection()).mappings();
  return (
    readers.length > 0 &&
    readers.every(({ FunctionArn: arn = '' }) => arn.split(':').at(-1) === access.functions['consume'])
  );
}

function ensure(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new UserError(problem);
}

const notPolled = (role: string): string =>
  `The ${role} function did not finish it. Check its backlog, its event source mapping and its sqs:ReceiveMessage permission.`;

/**
 * Waits for the worker's result and for its last history write, which could otherwise recreate the record after the
 * cleanup.
 */
async function workerResult(deps: RunDeps, key: string, advice = notPolled('work')): Promise<unknown> {
  const result = await resultOf(deps, key, advice);
  const history = await deps.deployment.history();
  const isRecorded = async () => history === undefined || (await history.read(key))?.state === 'finished';
  await waitUntil(deps, isRecorded, 'History did not record the event. Check its table for throttling.');
  return result;
}

const oneCommit: Verify = async (deps, { key, body }, outcomes) => {
  const commits = outcomes.filter((outcome) => outcome === 'processed').length;
  ensure(commits === 1, `expected one commit, got ${outcomes.join(', ')}`);
  ensure(
    (await resultOf(deps, key, 'The inbox has no record.')) === sha256Hex(body),
    'the handler got a different body',
  );
  return `${COPIES} copies, 1 commit`;
};

const rerun: Verify = async (deps, { key }) => {
  ensure((await resultOf(deps, key, 'The inbox has no record.')) === true, 'a stale read was committed');
  return 'a concurrent write cancelled the commit, and the handler ran again';
};

const throughOutbox: Verify = async (deps, { scenario, key, messageId, messageKey }) => {
  await workerResult(deps, key);
  const outbox = await deps.deployment.outbox();
  await waitUntil(
    deps,
    async () => (await outbox.read(messageId)) === undefined,
    "The message is still in the outbox. Check the dispatch function's log, its event source mapping and its permissions on the stream.",
  );
  if (scenario === 'dispatched')
    return 'passed the queue, worker and stream; its message was withheld from the outbox queue';
  await resultOf(deps, messageKey, notPolled('consume'));
  return 'passed the queue, worker, stream and consumer';
};

const requeued: Verify = async (deps, { key }) => {
  await workerResult(deps, key, "Check the worker's backlog, and that it allows recursive loops.");
  return `processed after ${REQUEUES} requeues`;
};

const roundTrip: Verify = async (deps, { key, body }) => {
  ensure((await workerResult(deps, key)) === sha256Hex(body), 'the worker got a different body');
  const history = await deps.deployment.history();
  if (history === undefined) return '2 MB passed through S3 unchanged';
  const record = await history.read(key);
  const stored = record && (await history.load(record));
  ensure(stored !== undefined && Buffer.from(body).equals(stored.body.bytes), 'history did not return the same body');
  return '2 MB passed through S3 and history unchanged';
};

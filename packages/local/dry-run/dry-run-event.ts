/**
 * Makes the dry run of one event's repair with the deployed worker's code.
 *
 * Real repairs overlap and are retried, which changes nothing for one that uses only `work.get` and `work.write`. What a
 * read returns does not show how the repair uses it, so any other repair is run again under those conditions.
 */
import type { EventPlan } from '../../../cli/base/dry-run-protocol.ts';
import { startInvocation, systemChance, systemClock } from '../../../lambda/adapters/system.ts';
import { withRepairs } from '../../../lambda/authoring/repairs.ts';
import type { Sources } from '../../../lambda/authoring/source.ts';
import { adviceFor } from '../../../lambda/core/event-warning.ts';
import { storeOf } from '../../../lambda/core/handler/store-of.ts';
import type { Invocation } from '../../../lambda/core/ports.ts';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import type { Environment } from '../../../lambda/environment.ts';
import type { WorkParts } from '../../../lambda/function-parts.ts';
import { ruleFor } from '../../../lambda/identity/rule-for.ts';
import { OUTSIDE_WRITE } from '../gateway/outside-write.ts';
import { WORK_TIMEOUT_MS } from '../testing/config.ts';
import { createRecorder } from '../testing/recorder.ts';
import { compareAmounts, type Effects } from './amounts.ts';
import type { Refusals, watchTimers } from './guards.ts';
import type { Overlay } from './overlay.ts';

export interface DryRunDeps extends Pick<WorkParts, 'dynamodb'> {
  readonly config: Environment<'work'>;
  readonly sources: Sources;
  readonly overlay: Overlay;
  readonly refusals: Refusals;
  readonly awaitLateCalls: () => Promise<void>;
  readonly checkingTimers: ReturnType<typeof watchTimers>;
}

/** A failed event is not retried or parked, and no rate limit applies. */
const WITHOUT_QUEUES = {
  sqs: { send: async () => ({}) },
  bodies: { put: async (key) => ({ bucket: 'none', key }), get: async () => undefined },
  admit: async () => ({ kind: 'admitted' }),
} satisfies Partial<WorkParts>;

/** Something that can happen to the first attempt of a real repair. */
interface Disturbance {
  /** See {@link Overlay.begin}. */
  readonly staleReads?: number;
  /** Ends the attempt before its commit, as a timeout or a conflict would. */
  readonly failsCommit?: true;
  /** Why the event has failed, given the amounts that differ. */
  explain(names: string): string;
}

const overlap = (staleReads: number): Disturbance => ({
  staleReads,
  explain: (names) =>
    `the amounts differ if repairs run at the same time, as real ones do (${names}). work.query and your own client's reads are not guarded, so read with work.get, or serialize by the item that you change`,
});

const RETRY: Disturbance = {
  failsCommit: true,
  explain: (names) =>
    `the amounts differ after a retry, which repeats your own client's write (${names}). Use work.write`,
};

/** @param body The message that `events repair` would queue. */
export async function dryRunEvent(deps: DryRunDeps, body: string): Promise<EventPlan> {
  const { overlay } = deps;
  if (isSql(deps.sources, body)) return { outcome: 'not previewed', why: 'the repair is a SQL handler' };
  const unguarded = overlay.begin();
  const plan = await attempt(deps, body);
  const keep = overlay.undo();
  if (plan.outcome !== 'planned') return plan;

  const { affected, hasOutsideWrite } = unguarded;
  // The earlier events commit after the first affected read, or after the last. Trying each would take quadratic time.
  const overlaps = [...new Set([...affected.slice(0, 1), ...affected.slice(-1)])].map(overlap);
  for (const disturbance of hasOutsideWrite ? [...overlaps, RETRY] : overlaps) {
    const problem = await findProblem(deps, body, plan, disturbance);
    if (problem !== undefined) return problem;
  }
  keep();
  return hasOutsideWrite ? { ...plan, warnings: [...plan.warnings, OUTSIDE_WRITE] } : plan;
}

/** Compares what the repair leaves after a disturbance with the plan. */
async function findProblem(
  deps: DryRunDeps,
  body: string,
  plan: Effects,
  disturbance: Disturbance,
): Promise<EventPlan | undefined> {
  const other = await runDisturbed(deps, body, disturbance);
  if ('why' in other) return other;
  if (compareAmounts(plan, other).length === 0) return undefined;
  const again = await runDisturbed(deps, body, disturbance);
  const names = compareAmounts(plan, other, 'why' in again ? other : again);
  return names.length === 0 ? undefined : { outcome: 'failed', why: disturbance.explain(names.join(', ')) };
}

/** Runs the repair with a disturbance, retries it once if it fails, and takes back its changes. */
async function runDisturbed(
  deps: DryRunDeps,
  body: string,
  { staleReads, failsCommit }: Disturbance,
): Promise<EventPlan | Effects> {
  const { overlay } = deps;
  overlay.begin(staleReads);
  let result = await attempt(deps, body, failsCommit);
  if (result.outcome === 'failed') {
    overlay.begin();
    result = await attempt(deps, body);
  }
  const changes = overlay.changes();
  overlay.undo();
  return result.outcome === 'failed' ? { changes, messages: [] } : result;
}

function isSql(sources: Sources, body: string): boolean {
  const { source: name, types, itemIndex } = decodeEnvelope(body);
  const source = withRepairs(sources).get(name);
  const rule = source && ruleFor(source, { types, itemIndex });
  return rule !== undefined && storeOf(rule.handle) !== undefined;
}

async function attempt(deps: DryRunDeps, body: string, failsCommit = false): Promise<EventPlan> {
  const { config, sources, dynamodb, overlay, refusals } = deps;
  const ignore = (): void => {};
  const warnAfterCommit = (): void =>
    refusals.noteMistake('calls work after it has returned, which has no effect. Await every call');
  const telemetry = { ...createRecorder(ignore, ignore), warnAfterCommit };
  const parts = { ...WITHOUT_QUEUES, sources, dynamodb, telemetry, clock: systemClock, chance: systemChance };
  const checkpoint: Invocation['checkpoint'] = async (point, _event, { step } = {}) => {
    if (point === 'before-step') refusals.refuse(`reaches the step ${step}`);
    if (point === 'before-commit' && failsCommit) throw new Error('the dry run tries a retry');
  };
  const attributes = { ApproximateReceiveCount: '1', SentTimestamp: String(systemClock.now()) };
  const Records = [{ messageId: 'dry-run', receiptHandle: 'dry-run', body, attributes, messageAttributes: {} }];
  await deps.checkingTimers(() => {
    const { endsAt, signal, end } = startInvocation(WORK_TIMEOUT_MS);
    const work = createWorkFunction(config, parts);
    return work({ Records }, { endsAt, signal, checkpoint }).finally(end).finally(deps.awaitLateCalls);
  });

  const refusal = refusals.take();
  if (refusal !== undefined) return { outcome: 'not previewed', ...refusal, why: `the repair ${refusal.why}` };
  const { outcome, error, reason } = telemetry.summary();
  if (outcome !== 'processed') return { outcome: 'failed', why: error?.message ?? reason ?? outcome };
  const rows = overlay.items(config.outboxTable);
  const messages = rows.map(({ topic, payload }) => ({ topic: topic?.S ?? '', payload: payload?.S ?? '' }));
  // The further lines of the advice are about events that have been applied.
  const warnings = telemetry.warnings().map((word) => `${word}: ${adviceFor(word).split('\n')[0]}`);
  return { outcome: 'planned', messages, changes: overlay.changes(), warnings };
}

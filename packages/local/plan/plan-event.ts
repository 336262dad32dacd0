/** Gives the repair of one event one attempt, with the deployed worker's code. */
import type { EventPlan } from '../../../cli/base/plan-protocol.ts';
import { startInvocation, systemChance, systemClock } from '../../../lambda/adapters/system.ts';
import { withRepairs } from '../../../lambda/authoring/repairs.ts';
import type { Sources } from '../../../lambda/authoring/source.ts';
import { storeOf } from '../../../lambda/core/handler/store-of.ts';
import type { Invocation } from '../../../lambda/core/ports.ts';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import type { Environment } from '../../../lambda/environment.ts';
import type { WorkParts } from '../../../lambda/function-parts.ts';
import { ruleFor } from '../../../lambda/receive/rule-for.ts';
import { WORK_TIMEOUT_MS } from '../testing/config.ts';
import { createRecorder } from '../testing/recorder.ts';
import type { Refusals, watchTimers } from './guards.ts';
import type { Overlay } from './overlay.ts';

export interface PlanDeps extends Pick<WorkParts, 'dynamodb'> {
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

/** @param body The message that `events repair` would queue. */
export async function planEvent(deps: PlanDeps, body: string): Promise<EventPlan> {
  const { config, overlay, refusals } = deps;
  if (isSql(deps.sources, body)) return { outcome: 'not previewed', why: 'the repair is a SQL handler' };
  const failure = await deps.checkingTimers(() => attempt(deps, body).finally(deps.awaitLateCalls));
  const refusal = refusals.take();
  if (refusal !== undefined) {
    overlay.undo();
    return { outcome: 'not previewed', why: `the repair ${refusal}` };
  }
  if (failure !== undefined) {
    overlay.undo();
    return { outcome: 'failed', why: failure };
  }
  const rows = overlay.items(config.outboxTable);
  const messages = rows.map(({ topic, payload }) => ({ topic: topic?.S ?? '', payload: payload?.S ?? '' }));
  return { outcome: 'planned', messages, changes: overlay.keep() };
}

function isSql(sources: Sources, body: string): boolean {
  const { source: name, types, itemIndex } = decodeEnvelope(body);
  const source = withRepairs(sources).get(name);
  const rule = source && ruleFor(source, { types, itemIndex });
  return rule !== undefined && storeOf(rule.handle) !== undefined;
}

/** Returns why the attempt failed, or `undefined` if it committed. */
async function attempt({ config, sources, dynamodb, refusals }: PlanDeps, body: string): Promise<string | undefined> {
  const ignore = (): void => {};
  const telemetry = createRecorder(ignore, ignore);
  const parts = { ...WITHOUT_QUEUES, sources, dynamodb, telemetry, clock: systemClock, chance: systemChance };
  const { endsAt, signal, end } = startInvocation(WORK_TIMEOUT_MS);
  const checkpoint: Invocation['checkpoint'] = async (point, _event, { step } = {}) => {
    if (point === 'before-step') refusals.refuse(`reaches the step ${step}`);
  };
  const attributes = { ApproximateReceiveCount: '1', SentTimestamp: String(systemClock.now()) };
  const Records = [{ messageId: 'dry-run', receiptHandle: 'dry-run', body, attributes, messageAttributes: {} }];
  await createWorkFunction(config, parts)({ Records }, { endsAt, signal, checkpoint }).finally(end);
  const { outcome, error, reason } = telemetry.summary();
  return outcome === 'processed' ? undefined : (error?.message ?? reason ?? outcome);
}

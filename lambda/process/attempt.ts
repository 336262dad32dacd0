import type { SourceRule } from '../core/handler/handler.ts';
import type { ChangeName } from '../core/inbox/change-name.ts';
import { mayBeForgotten } from '../core/inbox/dedup-window.ts';
import type { EventOutcome, FailureSummary } from '../core/outcome.ts';
import type { Invocation } from '../core/ports.ts';
import { between } from '../core/time.ts';
import { type ClaimResult, MIN_TIME_TO_CLAIM } from './claim.ts';
import { type CommitDeps, commit, supersede } from './commit.ts';
import type { EventContext } from './event-context.ts';
import { findTwin } from './find-twin.ts';
import { handle } from './handle.ts';
import type { JoinDeps } from './join.ts';
import { park, releaseClaim, usedUp, withdraw } from './release.ts';
import { retryWrite } from './retry-write.ts';
import { createSteps } from './steps.ts';
import { createUnitOfWork } from './unit-of-work.ts';
import type { KeysOf } from './writes.ts';

export interface ProcessDeps extends JoinDeps, CommitDeps {
  /** Names of the inbox, outbox and sequences tables. */
  readonly reservedTables: readonly string[];
  readonly keysOf: KeysOf;
}

export interface Claimed extends Extract<ClaimResult, { readonly kind: 'claimed' }> {
  /** The result of `context.onClaimed`. Await it before committing. */
  readonly recorded: Promise<void> | undefined;
}

/** Takes a claimed event to its outcome. A SQL handler supplies its own. */
export type Attempt = typeof attempt;

/** Runs the handler for a claimed event and commits to DynamoDB. */
export async function attempt(
  deps: ProcessDeps,
  rule: SourceRule<never>,
  { claim, fromLapsed, recorded }: Claimed,
  context: EventContext,
  invocation: Invocation,
): Promise<EventOutcome> {
  if (between(deps.clock.now(), invocation.endsAt) < MIN_TIME_TO_CLAIM) {
    await withdraw(deps, claim, invocation, new Error('the claim was answered too late to begin'));
    return { kind: 'too-little-time' };
  }
  if (claim.attempts > deps.maxAttempts) return await park(deps, claim, context, invocation, ...usedUp(claim));

  const retry = <T>(write: () => Promise<T>): Promise<T> => retryWrite(deps, invocation, write);
  const isOld =
    context.olderThanWindow !== 'process' &&
    mayBeForgotten({ ...claim.event, receivedAt: claim.receivedAt }, deps.clock.now(), deps.window);
  const twinOf = (name: ChangeName) => retry(() => findTwin(deps, claim, name, isOld));
  const steps = createSteps({ ...deps, retry, findTwin: twinOf }, claim);
  const unit = createUnitOfWork(claim, invocation, steps, { ...deps, order: rule.order });

  const begunAt = deps.clock.now();
  const handled = await handle(rule, claim, unit);
  const measures = { fromLapsed, handler: between(begunAt, deps.clock.now()) };
  if (handled.kind !== 'done') deps.telemetry.attemptMeasured({ ...measures, commit: undefined, conflicts: 0 });
  await recorded;
  if (steps.hasLostClaim()) return { kind: 'claim-lost' };

  // The commit takes a name that nobody has. The twin of an old event may have had it.
  const unsure = handled.kind === 'done' && isOld ? unit.alsoOnce : undefined;
  const twin = steps.twin() ?? (unsure === undefined ? undefined : await twinOf(unsure));
  if (twin?.kind === 'applied-as') return await supersede(deps, claim, invocation, twin.key);
  if (twin?.kind === 'forgotten') return await park(deps, claim, context, invocation, 'expired', TWIN_FORGOTTEN);

  return handled.kind === 'done'
    ? await commit(deps, claim, context, invocation, { ...handled, unit }, measures)
    : await releaseClaim(deps, claim, context, invocation, handled);
}

export const TWIN_FORGOTTEN: FailureSummary = {
  name: 'TwinForgotten',
  message: 'the change may have been applied as another event, which is older than the dedup window',
};

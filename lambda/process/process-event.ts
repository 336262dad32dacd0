/**
 * One event, applied once: claim → handle → commit. Receiver and worker both call this; there is
 * no second path.
 *
 *            put                 commit
 *   (no row) ───▶ claimed ─────────────────▶ processed ──┐
 *                │ ▲  │ ╲ order passed, twin applied     │ window over
 *        release │ │  │  ╲──────────────────▶ superseded ┴──▶ (no row)
 *                ▼ │  ▼ last attempt
 *            failed │ parked      parked, failed and lapsed claims are taken over
 *                   └──┘
 *
 * What a crash leaves behind, line by line:
 * - before the claim: nothing; the sender was not answered and sends again;
 * - after it, in the handler or before the commit: a claimed row whose lease ends; recorded steps stay;
 * - after the commit was sent: committed or not, and the next copy finds out which;
 * - after the commit, before the answer: the next copy is a duplicate;
 * - after a failure: `release.ts` says.
 *
 * What kills its process throws nothing. Each attempt is counted when it is begun, so an event whose attempts
 * were all used up is parked before it can kill another one.
 *
 * One change may come as two events, each with a row of its own. `work.alsoOnce` gives it a name, which is a row too and joins
 * the commit: of two twins the first to commit takes the name, however they overlap, and the other's whole commit is
 * refused. A release frees nothing, because the name is never written before the commit.
 *
 * A worker that was frozen past its lease wakes up as a zombie. Everything it can still write has
 * the condition `claimToken = :mine AND #status = :claimed`, so it changes nothing.
 */
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError } from '../core/errors.ts';
import type { InboundEvent } from '../core/event.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import type { ChangeName } from '../core/inbox/change-name.ts';
import { mayBeForgotten } from '../core/inbox/dedup-window.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import { type EventOutcome, type FailureSummary, summarise } from '../core/outcome.ts';
import type { Invocation } from '../core/ports.ts';
import { between } from '../core/time.ts';
import { type ClaimResult, MIN_TIME_TO_CLAIM } from './claim.ts';
import { type CommitDeps, commit, supersede } from './commit.ts';
import type { EventContext } from './event-context.ts';
import { findTwin } from './find-twin.ts';
import { handle } from './handle.ts';
import { claimOrJoin, type JoinDeps, secondsLeft } from './join.ts';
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

export type ProcessEvent = (
  event: InboundEvent,
  context: EventContext,
  invocation: Invocation,
) => Promise<EventOutcome>;

/** Nothing is thrown: one event that nobody foresaw must not keep the others of its delivery from their turn. */
export function createProcessEvent(deps: ProcessDeps): ProcessEvent {
  return async (event, context, invocation) => {
    const { rule } = context;
    if (rule === undefined) return { kind: 'ignored' };
    try {
      const claimed = await claimOrJoin(deps, event, context, invocation);
      switch (claimed.kind) {
        case 'claimed':
          return await attempt(deps, rule, claimed, context, invocation);
        case 'duplicate':
          return duplicate(deps, event, claimed.row);
        case 'in-progress':
          return { kind: 'in-progress', retryAfterSeconds: secondsLeft(deps.clock.now(), claimed.leaseUntil) };
        case 'expired':
          if (context.olderThanWindow === 'park') await context.park('expired', undefined);
          return { kind: 'expired' };
        case 'already-parked':
        case 'claim-lost':
        case 'too-little-time':
          return { kind: claimed.kind };
        default:
          return assertNever(claimed);
      }
    } catch (error) {
      if (!isOncehookError(error)) {
        deps.telemetry.warn('an error that nobody foresaw', { ...named(event), errorName: summarise(error).name });
        return { kind: 'failed', attempt: 0, error: summarise(error) };
      }
      deps.telemetry.warn('the event could not be worked on', {
        ...named(event),
        reason: error.code,
        error: summarise(error).message,
      });
      return { kind: 'store-down', reason: error.code };
    }
  };
}

async function attempt(
  deps: ProcessDeps,
  rule: SourceRule<never>,
  { claim, fromLapsed }: Extract<ClaimResult, { readonly kind: 'claimed' }>,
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

const TWIN_FORGOTTEN: FailureSummary = {
  name: 'TwinForgotten',
  message: 'the change may have been applied as another event, which is older than the dedup window',
};

function duplicate(deps: ProcessDeps, event: InboundEvent, row: InboxRow): EventOutcome {
  const bodyMismatch = row.bodyHash !== event.bodyHash;
  if (bodyMismatch) {
    deps.telemetry.warn('a duplicate came with another body; the first one counts', {
      ...named(event),
      firstBodyHash: row.bodyHash,
      bodyHash: event.bodyHash,
    });
  }
  return { kind: 'duplicate', bodyMismatch };
}

const named = (event: InboundEvent) => ({ source: event.source, eventId: event.eventId });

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
import { withOriginal } from '../core/failure.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import { isSqlHandler, POSSIBLY_APPLIED, SQL_ATTEMPT } from '../core/handler/sql-handler.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import { type EventOutcome, summarise } from '../core/outcome.ts';
import type { Invocation } from '../core/ports.ts';
import { type Attempt, attempt, type Claimed, type ProcessDeps } from './attempt.ts';
import { supersede } from './commit.ts';
import { AMBIGUOUS_ID, ambiguousWith, checkEarlierIds, underEarlierId } from './earlier-ids.ts';
import type { EventContext } from './event-context.ts';
import { claimOrJoin, secondsLeft } from './join.ts';
import { park } from './release.ts';

export type { ProcessDeps };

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
      const job = { deps, rule, context, invocation };
      return await (event.earlierIds === undefined ? withClaim(job, event, apply) : withEarlierIds(job, event));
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
      return withOriginal<EventOutcome>({ kind: 'store-down', reason: error.code }, error);
    }
  };
}

interface Job {
  readonly deps: ProcessDeps;
  readonly rule: SourceRule<never>;
  readonly context: EventContext;
  readonly invocation: Invocation;
}

/** Claims the event and calls `then`, or returns the outcome that prevented the claim. */
async function withClaim(
  job: Job,
  event: InboundEvent,
  then: (job: Job, claimed: Claimed) => Promise<EventOutcome>,
): Promise<EventOutcome> {
  const { deps, context, invocation } = job;
  const claimed = await claimOrJoin(deps, event, context, invocation);
  switch (claimed.kind) {
    case 'claimed':
      return await then(job, { ...claimed, recorded: context.onClaimed?.(claimed.claim) });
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
}

function apply({ deps, rule, context, invocation }: Job, claimed: Claimed): Promise<EventOutcome> {
  const { claim } = claimed;
  // An ambiguous event stays ambiguous after the earlier row expires or `legacyIds` is switched off.
  const wasAmbiguous = claim.lastError?.name === AMBIGUOUS_ID && context.force !== true && claim.wasCleared !== true;
  const ambiguity = claimed.ambiguity ?? (wasAmbiguous ? claim.lastError : undefined);
  if (ambiguity === undefined && claim.store !== undefined && !isSqlHandler(rule.handle)) {
    return park(deps, claim, context, invocation, 'possibly-applied', {
      name: POSSIBLY_APPLIED,
      message:
        'a SQL handler may have applied this event, and the current handler cannot check. Restore the SQL handler and redrive, or, if oncehook_events has no row for the event, run inbox clear and redrive',
    });
  }
  const run: Attempt = Reflect.get(rule.handle, SQL_ATTEMPT) ?? attempt;
  return run(deps, rule, { ...claimed, ambiguity }, context, invocation);
}

async function withEarlierIds(job: Job, event: InboundEvent): Promise<EventOutcome> {
  const { deps, context, invocation } = job;
  const verdict = await checkEarlierIds(deps, event, context.force === true, invocation);
  const closeOwnRow = (appliedAs: string): Promise<EventOutcome> =>
    withClaim(job, event, (_job, { claim }) => supersede(deps, claim, invocation, appliedAs));
  switch (verdict.kind) {
    case 'process':
      return withClaim(job, event, (_job, claimed) =>
        apply(job, { ...claimed, claim: { ...claimed.claim, markers: verdict.markers } }),
      );
    case 'ambiguous':
      return withClaim(job, event, (_job, claimed) =>
        apply(job, { ...claimed, ambiguity: ambiguousWith(verdict.row) }),
      );
    case 'duplicate':
      return verdict.hasOwnRow ? closeOwnRow(verdict.row.key) : duplicate(deps, event, verdict.row);
    case 'continue': {
      const outcome = await withClaim(job, underEarlierId(event, verdict.row), apply);
      const isFinished = outcome.kind === 'processed' || outcome.kind === 'duplicate' || outcome.kind === 'superseded';
      if (verdict.hasOwnRow && isFinished) await closeOwnRow(verdict.row.key);
      return outcome;
    }
    default:
      return assertNever(verdict);
  }
}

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

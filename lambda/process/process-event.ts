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
import { SQL_ATTEMPT } from '../core/handler/sql-handler.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import { type EventOutcome, summarise } from '../core/outcome.ts';
import type { Invocation } from '../core/ports.ts';
import { type Attempt, attempt, type ProcessDeps } from './attempt.ts';
import type { EventContext } from './event-context.ts';
import { claimOrJoin, secondsLeft } from './join.ts';

export type { Attempt, ProcessDeps };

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
        case 'claimed': {
          const run: Attempt = Reflect.get(rule.handle, SQL_ATTEMPT) ?? attempt;
          const recorded = context.onClaimed?.(claimed.claim);
          return await run(deps, rule, { ...claimed, recorded }, context, invocation);
        }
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
      return withOriginal<EventOutcome>({ kind: 'store-down', reason: error.code }, error);
    }
  };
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

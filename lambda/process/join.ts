/**
 * Join: a copy waits for the running one.
 *
 * Most copies arrive within milliseconds of each other and the first one is nearly done, so a short
 * wait turns "try again" into a plain duplicate. The wait reads only; it never touches the claim.
 */

import { assertNever } from '../core/assert-never.ts';
import type { InboundEvent } from '../core/event.ts';
import { storeOf } from '../core/handler/store-of.ts';
import type { AttemptCounts } from '../core/inbox/claim.ts';
import { decideClaim } from '../core/inbox/claim-decision.ts';
import { type InboxRow, isFinished } from '../core/inbox/inbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import { between, type DurationMs, type EpochMs, milliseconds, plus } from '../core/time.ts';
import { type ClaimDeps, type ClaimResult, claim } from './claim.ts';
import type { EventContext } from './event-context.ts';
import { hasAttemptLeft } from './retry-limit.ts';

type JoinResult =
  | { readonly kind: 'finished'; readonly row: InboxRow }
  /** Failed, lapsed or gone: the event may be claimed. */
  | { readonly kind: 'ended' }
  | { readonly kind: 'running'; readonly leaseUntil: EpochMs | undefined };

export interface JoinDeps extends ClaimDeps {
  /** How long a copy waits for the running one. */
  readonly joinMs: number;
  /** Attempts after which an event is parked. */
  readonly maxAttempts: number;
}

/** The first wait; a commit takes about as long. It doubles up to the second value. */
const FIRST_WAIT = milliseconds(50);
const LONGEST_WAIT = milliseconds(400);

/** Left to the answer, so that waiting never becomes the time-out it wants to prevent. */
const TIME_TO_ANSWER = milliseconds(1000);

/** Claims; waits for a running copy, and if that one failed or lapsed claims again, once. */
export async function claimOrJoin(
  deps: JoinDeps,
  event: InboundEvent,
  context: EventContext,
  invocation: Invocation,
): Promise<ClaimResult> {
  const { caller } = context;
  const wishes = {
    ignoreAge: context.olderThanWindow === 'process',
    store: context.rule === undefined ? undefined : storeOf(context.rule.handle)?.name,
    copy: context.copy,
    isExtra: caller.kind === 'extra',
    canQueue: caller.kind === 'receiver',
    deadline: context.deadline,
    // What killed one process may kill this one too, and then nobody would be left to say so. An event whose attempts
    // are used up is not run, and a copy of it would only come after its parking.
    beforeLapsed: async (counts: AttemptCounts, lease: DurationMs) => {
      if (caller.kind === 'receiver' && hasAttemptLeft(counts, context, deps.maxAttempts)) await caller.queue(lease);
    },
  };
  const first = await claim(deps, event, invocation, wishes);
  if (first.kind !== 'in-progress') return first;

  const joined = await join(deps, event, budgetOf(milliseconds(deps.joinMs), context.deadline), invocation);
  switch (joined.kind) {
    case 'finished':
      return { kind: 'duplicate', row: joined.row };
    case 'running':
      return { kind: 'in-progress', leaseUntil: joined.leaseUntil ?? first.leaseUntil };
    case 'ended':
      return claim(deps, event, invocation, wishes);
    default:
      return assertNever(joined);
  }
}

/** @param budget How long to wait at most. */
async function join(
  deps: JoinDeps,
  event: InboundEvent,
  budget: DurationMs,
  invocation: Invocation,
): Promise<JoinResult> {
  const giveUpAt = Math.min(plus(deps.clock.now(), budget), plus(invocation.endsAt, -TIME_TO_ANSWER));
  let leaseUntil: EpochMs | undefined;
  for (let wait = FIRST_WAIT; ; wait = milliseconds(Math.min(wait * 2, LONGEST_WAIT))) {
    const left = giveUpAt - deps.clock.now();
    if (left <= 0) return { kind: 'running', leaseUntil };
    await deps.clock.sleep(milliseconds(Math.min(wait, left)));

    const row = await deps.inbox.read(event.key);
    if (row === undefined) return { kind: 'ended' };
    if (isFinished(row)) return { kind: 'finished', row };
    const decision = decideClaim(row, '', deps.clock.now());
    if (decision.kind !== 'in-progress') return { kind: 'ended' };
    leaseUntil = decision.leaseUntil;
  }
}

/** How long a join may take for a provider that waits `deadline` for an answer. */
const budgetOf = (joinMs: DurationMs, deadline: DurationMs | undefined): DurationMs =>
  deadline === undefined ? joinMs : milliseconds(Math.min(joinMs, Math.floor(deadline / 3)));

/** Whole seconds until the lease is over, at least 1; 1 where it is unknown. */
export const secondsLeft = (now: EpochMs, leaseUntil: EpochMs | undefined): number =>
  leaseUntil === undefined ? 1 : Math.max(1, Math.ceil(between(now, leaseUntil) / 1000));

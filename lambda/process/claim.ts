/**
 * Claim: who works on the event.
 *
 * The inbox row is the only authority. A new event is claimed by one conditional put; if a row is
 * there, DynamoDB returns it with the refusal and {@link decideClaim} reads it, so neither way needs
 * a read first.
 *
 * Races, and what stops them:
 * - two copies put at once: `attribute_not_exists(id)` lets one through, the other sees its row;
 * - two workers find one lapsed or failed row: the take-over demands the token and the status that
 *   were seen, so the second one is refused and reads what the first one wrote;
 * - the holder commits between look and take-over: token or status differ, the same refusal;
 * - the answer to my own write is lost, and it is sent again: the row has my token, so it is mine;
 * - the row vanishes under me (TTL): the put is tried again.
 *
 * A crash right after the put leaves a row whose lease ends by itself. The lease ends when this
 * invocation must have ended, so nobody can take over from a worker that may still write; and if
 * clocks differ, the token in every later write refuses the slower one. A claim that was never answered looks like a
 * crash to whoever comes next.
 */

import type { InboxStore, WriteAnswer } from '../adapters/dynamodb/inbox-store.ts';
import { assertNever } from '../core/assert-never.ts';
import type { InboundEvent } from '../core/event.ts';
import type { AttemptCounts, Claim, WantedClaim } from '../core/inbox/claim.ts';
import { allowsExtraAttempt, type ClaimDecision, decideClaim, type QueuedCopy } from '../core/inbox/claim-decision.ts';
import { type DedupWindow, expiryOf, mayBeForgotten } from '../core/inbox/dedup-window.ts';
import { generationOf } from '../core/inbox/generation.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import { hasCapability } from '../core/inbox/store-capabilities.ts';
import type { Chance, Clock, Invocation } from '../core/ports.ts';
import { between, type DurationMs, type EpochMs, epochMs, milliseconds, plus } from '../core/time.ts';
import { SHORT_WAIT } from './contention.ts';
import { retryWrite } from './retry-write.ts';

export interface ClaimDeps {
  readonly inbox: InboxStore;
  readonly clock: Clock;
  readonly chance: Chance;
  readonly window: DedupWindow;
}

export type ClaimResult =
  /** `fromLapsed`: from a worker that died, or froze. */
  | { readonly kind: 'claimed'; readonly claim: Claim; readonly fromLapsed: boolean }
  | { readonly kind: 'duplicate'; readonly row: InboxRow }
  /** `leaseUntil` is unknown while a transaction holds the row. */
  | { readonly kind: 'in-progress'; readonly leaseUntil: EpochMs | undefined }
  | { readonly kind: 'expired' }
  | { readonly kind: 'already-parked' }
  | { readonly kind: 'claim-lost' }
  | { readonly kind: 'too-little-time' };

/** Below this no attempt is begun: it could claim and not finish. */
export const MIN_TIME_TO_CLAIM = milliseconds(2000);

/** Added to the end of the invocation: Lambda may kill a little later than it says. */
export const LEASE_MARGIN = milliseconds(1000);

/** How often a row that changes under us is looked at again before the sender is asked to come back. */
const MAX_ROUNDS = 3;

export interface ClaimWishes {
  /** Somebody decided that the event's age does not matter. */
  readonly ignoreAge: boolean;
  /** The name of a store other than DynamoDB. Its unfinished row never expires, because it holds the generation. */
  readonly store?: string | undefined;
  readonly copy: QueuedCopy | undefined;
  /** Whether this is the extra attempt of `events retry`. Any row but a failed one gives `claim-lost`. */
  readonly isExtra?: boolean;
  /** Whether the delivery is queued if the inbox is unavailable, so that the claim need not wait long. */
  readonly canQueue?: boolean;
  /** How long the provider waits for an answer. A claim that is not answered may take a third of it. */
  readonly deadline: DurationMs | undefined;
  /** Called before a lapsed claim is taken over, with the length of the new lease; what it throws ends the claiming. */
  readonly beforeLapsed: (counts: AttemptCounts, lease: DurationMs) => Promise<void>;
}

export async function claim(
  deps: ClaimDeps,
  event: InboundEvent,
  invocation: Invocation,
  wishes: ClaimWishes,
): Promise<ClaimResult> {
  const now = deps.clock.now();
  if (between(now, invocation.endsAt) < MIN_TIME_TO_CLAIM) return { kind: 'too-little-time' };

  const wanted: WantedClaim = {
    event,
    token: deps.chance.token(),
    leaseUntil: plus(invocation.endsAt, LEASE_MARGIN),
    expiresAt: wishes.store === undefined ? expiryOf(now, deps.window) : undefined,
    generation: wishes.store === undefined ? undefined : now,
    store: wishes.store,
    isExtra: wishes.isExtra,
    redrivenAt: wishes.copy?.isRedrive === true ? wishes.copy.sentAt : undefined,
    resendsUnconfirmed: wishes.copy?.resendsUnconfirmed,
  };
  const unproven = !wishes.ignoreAge && mayBeForgotten(event, now, deps.window);
  const giveUpAt = Math.min(
    invocation.endsAt - MIN_TIME_TO_CLAIM,
    now + (wishes.canQueue === true ? SHORT_WAIT : Number.POSITIVE_INFINITY),
    now + (wishes.deadline ?? Number.POSITIVE_INFINITY) / 3,
  );
  const send: Send = (write) => retryWrite(deps, { endsAt: epochMs(giveUpAt) }, write);
  let seen = unproven || wishes.isExtra === true ? await deps.inbox.read(event.key) : undefined;
  for (let round = 0; round <= MAX_ROUNDS; round += 1) {
    if (wishes.isExtra === true && !allowsExtraAttempt(seen, wanted.token)) break;
    // No row, and it would not be there any more if the event had been applied: somebody must decide.
    if (seen === undefined && unproven) return { kind: 'expired' };

    const decision = decide(seen, wanted, deps.clock.now(), wishes.copy);
    if (decision.kind === 'take-over' && seen?.status === 'claimed') {
      await wishes.beforeLapsed(decision, between(deps.clock.now(), wanted.leaseUntil));
    }
    const step = await act(deps.inbox, send, wanted, seen, decision, unproven);
    if (step.kind !== 'look-again') return step;
    seen = step.row;
  }
  return { kind: 'claim-lost' };
}

const ABSENT = { kind: 'absent' } as const;

function decide(
  seen: InboxRow | undefined,
  { event, token }: WantedClaim,
  now: EpochMs,
  copy: QueuedCopy | undefined,
): ClaimDecision | typeof ABSENT {
  if (seen === undefined) return ABSENT;
  // One event's earlier ID can be another's current ID. A marker stops only events identified by an earlier rule.
  if (seen.markerOf !== undefined && event.idRule !== undefined) return { kind: 'forgotten' };
  return decideClaim(seen, token, now, copy);
}

type Step = ClaimResult | { readonly kind: 'look-again'; readonly row: InboxRow | undefined };

type Send = (write: () => Promise<WriteAnswer>) => Promise<WriteAnswer>;

async function act(
  inbox: InboxStore,
  send: Send,
  wanted: WantedClaim,
  seen: InboxRow | undefined,
  decision: ClaimDecision | typeof ABSENT,
  unproven: boolean,
): Promise<Step> {
  if (decision.kind === 'absent' || seen === undefined) {
    return afterWrite(wanted, await send(() => inbox.putClaim(wanted)), 'new');
  }
  switch (decision.kind) {
    case 'mine':
      return claimedBy(wanted, seen, 'existing');
    case 'in-progress':
      return { kind: 'in-progress', leaseUntil: decision.leaseUntil };
    case 'duplicate':
      return { kind: 'duplicate', row: seen };
    case 'already-parked':
      return { kind: 'already-parked' };
    case 'forgotten':
      if (unproven) return { kind: 'expired' };
      return afterWrite(wanted, await send(() => inbox.replaceForgotten(wanted, seen)), 'new');
    case 'take-over':
      return afterWrite(
        wanted,
        await send(() => inbox.takeOver(wanted, seen, decision)),
        seen.status === 'claimed' ? 'lapsed' : seen.isUnsent === true ? 'unsent' : 'existing',
      );
    default:
      return assertNever(decision);
  }
}

/** `unsent` is an existing row whose event has never been sent to its route. */
type RowOrigin = 'new' | 'existing' | 'unsent' | 'lapsed';

function afterWrite(wanted: WantedClaim, answer: WriteAnswer, origin: RowOrigin): Step {
  switch (answer.kind) {
    case 'written':
      return claimedBy(wanted, answer.row, origin);
    case 'exists':
      return { kind: 'look-again', row: answer.row };
    case 'gone':
      return { kind: 'look-again', row: undefined };
    case 'committing':
      return { kind: 'in-progress', leaseUntil: undefined };
    default:
      return assertNever(answer);
  }
}

const claimedBy = (wanted: WantedClaim, row: InboxRow, origin: RowOrigin): Step => ({
  kind: 'claimed',
  fromLapsed: origin === 'lapsed',
  claim: {
    event: wanted.event,
    token: wanted.token,
    attempts: row.attempts,
    failures: row.failures,
    lastError: row.lastError,
    // A redrive or replay resets the counts, which restarts the retry period.
    failingSince: row.failures > 0 ? row.failingSince : undefined,
    retryUntil: row.retryUntil,
    // An extra attempt leaves the schedule as it is.
    nextAttemptAt: wanted.isExtra === true ? row.nextAttemptAt : undefined,
    receivedAt: row.receivedAt,
    steps: row.steps,
    generation: generationOf(row),
    isNew: origin === 'new',
    store: row.store,
    topics: row.topics,
    ambiguity: row.ambiguity,
    unconfirmed: row.unconfirmed,
    followsRollback: row.followsRollback,
    // A store that can find its commits needs no such record.
    isUnsent:
      (origin === 'new' || origin === 'unsent') && row.store !== undefined && !hasCapability(row.store, 'findsCommits'),
    wasCleared: row.wasCleared,
    orderWaitUntil: row.orderWaitUntil,
    clears: row.clears,
  },
});

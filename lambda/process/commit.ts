/**
 * Commit: the one transaction that ends an event, sent until its fate is known.
 *
 * The condition on the claim token lets it through once, however often it arrives. It is built once and sent unchanged
 * every time, with the same client token: within ten minutes DynamoDB then answers a repetition as it answered the
 * first. What may be repeated, and what ends the attempt:
 * - busy (a conflict, throttling): nothing was written; the same again after a jittered wait;
 * - unknown (no answer): it may have been applied; the same again finds out, either by DynamoDB's
 *   memory of the token or by the row, which then says `processed` with my token;
 * - everything else is an answer.
 *
 * If time runs out, the claim is given back. An answer that stayed away once outweighs a later busy, which says
 * nothing of the earlier sending. The release has the same condition as the commit, so if it succeeds the commit did
 * not happen and never will.
 */

import type { CommitAnswer, SendCommit } from '../adapters/dynamodb/send-commit.ts';
import { assertNever } from '../core/assert-never.ts';
import { fullJitter } from '../core/backoff.ts';
import { isOncehookError } from '../core/errors.ts';
import { ConditionFailed } from '../core/handler/handler-errors.ts';
import type { Claim } from '../core/inbox/claim.ts';
import type { CommitRequest } from '../core/inbox/commit-request.ts';
import { type DedupWindow, expiryOf } from '../core/inbox/dedup-window.ts';
import type { EventOutcome } from '../core/outcome.ts';
import type { AttemptMeasures, Chance, Clock, Invocation, Telemetry } from '../core/ports.ts';
import { between, milliseconds, seconds } from '../core/time.ts';
import type { EventContext } from './event-context.ts';
import { toFailure } from './handle.ts';
import { guardWrites } from './reads.ts';
import { type Failure, type ReleaseDeps, releaseClaim, retrySoon, withdraw } from './release.ts';
import { RETRY_BASE, retryWrite } from './retry-write.ts';
import type { UnitOfWork } from './unit-of-work.ts';

/** Left for the release and the answer. */
const TIME_TO_RELEASE = milliseconds(800);

/**
 * A refusal does not say how many others want the item: the first wait is short, for the one that it mostly is, and the
 * limit grows fourfold with each further refusal, so that hundreds are apart after three. It is never more than a part
 * of the time that is left, because some tries must be.
 */
const LONGEST_WAIT = seconds(2);
const PARTS_OF_THE_REST = 5;

/** An answer that stays away this often will not come: the release finds out what happened. */
const MAX_UNKNOWN = 3;

export interface CommitDeps extends ReleaseDeps {
  readonly telemetry: Pick<Telemetry, 'warn' | 'attemptMeasured'>;
  readonly window: DedupWindow;
}

/** What a handler came to, and all that it asked for. */
export interface FinishedWork extends Pick<CommitRequest, 'result' | 'order' | 'requestToken'> {
  readonly unit: UnitOfWork;
}

/** The commit was cancelled by a read guard or by the handler's own condition. The claim is still held. */
export interface Cancelled {
  readonly kind: 'cancelled';
  /** `undefined` for a read guard. */
  readonly ownCondition: ConditionFailed | undefined;
  /** False if an earlier request went unanswered and may still be applied. */
  readonly isDefinite: boolean;
}

/** Commits the work and ends the attempt, unless a condition cancelled the commit. */
export async function commit(
  deps: CommitDeps,
  claim: Claim,
  context: EventContext,
  invocation: Invocation,
  { result, order, unit, requestToken }: FinishedWork,
  measures: Pick<AttemptMeasures, 'fromLapsed' | 'handler'>,
): Promise<EventOutcome | Cancelled> {
  const fail = (failure: Failure): Promise<EventOutcome> => releaseClaim(deps, claim, context, invocation, failure);
  const committedAt = deps.clock.now();
  const expiresAt = expiryOf(committedAt, deps.window);
  const { alsoOnce, messages } = unit;
  const writes = guardWrites(unit.writes, unit.guards);
  try {
    const send = deps.inbox.prepareCommit({
      claim,
      committedAt,
      expiresAt,
      result,
      order,
      alsoOnce,
      writes,
      messages,
      requestToken,
    });
    const { answer, conflicts, isDefinite } = await sendUntilAnswered(deps, send, invocation);
    deps.telemetry.attemptMeasured({
      ...measures,
      commit: between(committedAt, deps.clock.now()),
      conflicts: conflicts + (answer.kind === 'read-conflict' ? 1 : 0),
    });
    switch (answer.kind) {
      case 'committed':
        return { kind: 'processed', attempt: claim.attempts };
      case 'duplicate':
        return { kind: 'duplicate', bodyMismatch: false };
      case 'claim-lost':
        return { kind: 'claim-lost' };
      case 'superseded':
        return await supersede(deps, claim, invocation);
      case 'applied-as':
        return await supersede(deps, claim, invocation, answer.key);
      case 'condition-failed': {
        const { table, key, item } = answer.refused;
        return { kind: 'cancelled', ownCondition: new ConditionFailed(table, key, item), isDefinite };
      }
      case 'read-conflict':
        return { kind: 'cancelled', ownCondition: undefined, isDefinite };
      case 'earlier-id-taken':
        return await fail(retrySoon('EarlierIdTaken', "an earlier release claimed the event's previous ID"));
      case 'invalid':
        return await fail({ kind: 'permanent', error: commitError(answer.message) });
      case 'busy':
        // Reruns can use up the time for resending, and contention on a guarded item is never the event's fault.
        if (answer.reason === 'conflict' && unit.guards.length > 0)
          return { kind: 'cancelled', ownCondition: undefined, isDefinite };
        return await fail({ kind: 'failed', error: commitError(`the commit ran out of retries: ${answer.reason}`) });
      case 'unknown':
        return await fail({ kind: 'unanswered', error: commitError(`the commit got no response: ${answer.message}`) });
      default:
        return assertNever(answer);
    }
  } catch (error) {
    if (isOncehookError(error) && error.code === 'INVALID_WORK') return await fail(toFailure(error));
    if (isOncehookError(error) && error.code === 'STORE_MISCONFIGURED') await withdraw(deps, claim, invocation, error);
    throw error;
  }
}

const commitError = (message: string): Error => Object.assign(new Error(message), { name: 'CommitFailed' });

/** Ends an event that came too late; nothing of it was written. To its sender, the twin of an applied one is a copy. */
export async function supersede(
  deps: CommitDeps,
  claim: Claim,
  invocation: Invocation,
  appliedAs?: string,
): Promise<EventOutcome> {
  const at = deps.clock.now();
  const expiresAt = expiryOf(at, deps.window);
  const answer = await retryWrite(deps, invocation, () => deps.inbox.supersede(claim, at, expiresAt, appliedAs));
  if (answer === 'claim-lost') return { kind: 'claim-lost' };
  return appliedAs === undefined
    ? { kind: 'superseded', attempt: claim.attempts }
    : { kind: 'duplicate', bodyMismatch: false };
}

/** @returns how it ended, and how often it was put off by a conflict or by throttling. */
export async function sendUntilAnswered(
  deps: { readonly clock: Clock; readonly chance: Chance },
  send: SendCommit,
  invocation: Invocation,
): Promise<{ readonly answer: CommitAnswer; readonly conflicts: number; readonly isDefinite: boolean }> {
  const unanswered: CommitAnswer[] = [];
  let conflicts = 0;
  for (let tries = 0; ; tries += 1) {
    const answer = await send();
    if (answer.kind === 'unknown') unanswered.push(answer);
    if (answer.kind === 'busy') conflicts += 1;
    if (answer.kind !== 'busy' && answer.kind !== 'unknown')
      return { answer, conflicts, isDefinite: unanswered.length === 0 };

    const rest = between(deps.clock.now(), invocation.endsAt) - TIME_TO_RELEASE;
    const limit = milliseconds(Math.min(LONGEST_WAIT, rest / PARTS_OF_THE_REST));
    if (limit < RETRY_BASE || unanswered.length >= MAX_UNKNOWN) {
      return { answer: unanswered.at(-1) ?? answer, conflicts, isDefinite: unanswered.length === 0 };
    }
    await deps.clock.sleep(fullJitter(2 * tries, RETRY_BASE, limit, deps.chance.random()));
  }
}

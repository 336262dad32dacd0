/** Resends a commit that was busy or got no response. `commit.ts` says why a repeat cannot apply the event twice. */

import type { CommitResult, SendCommit } from '../adapters/dynamodb/send-commit.ts';
import { fullJitter } from '../core/backoff.ts';
import type { Chance, Clock, Invocation } from '../core/ports.ts';
import { between, type DurationMs, type EpochMs, milliseconds, seconds } from '../core/time.ts';
import { busyWait, RETRY_BASE } from './retry-write.ts';

/** Reserved for the release and the response. */
const TIME_TO_RELEASE = milliseconds(800);

/** After this many unanswered requests, the release determines what happened. */
const MAX_UNKNOWN = 3;

/** These limit one wait of {@link waitInFunction}. */
const MAX_WAIT = seconds(2);
const PARTS_OF_THE_REST = 5;

export interface Sent {
  readonly response: CommitResult;
  /** Requests that were rejected for a conflict or throttling. */
  readonly conflicts: number;
  /** False if a request went unanswered and may still be applied. */
  readonly isDefinite: boolean;
}

/**
 * Sends a commit until DynamoDB accepts or rejects it, or time runs out.
 *
 * @param queueAt If set, a commit that has only been busy is given up at this time, and its event is queued.
 */
export async function sendWithRetries(
  { clock, chance }: { readonly clock: Clock; readonly chance: Chance },
  send: SendCommit,
  invocation: Invocation,
  queueAt?: EpochMs,
): Promise<Sent> {
  const unanswered: CommitResult[] = [];
  let conflicts = 0;
  for (let tries = 0; ; tries += 1) {
    const response = await send();
    if (response.kind === 'unknown') unanswered.push(response);
    else if (response.kind === 'busy') conflicts += 1;
    else return { response, conflicts, isDefinite: unanswered.length === 0 };

    const restMs = between(clock.now(), invocation.endsAt) - TIME_TO_RELEASE;
    const wait =
      queueAt !== undefined && unanswered.length === 0
        ? waitBeforeQueueing(tries, chance.random(), Math.min(restMs, between(clock.now(), queueAt)))
        : waitInFunction(tries, chance.random(), restMs);
    if (wait === undefined || unanswered.length >= MAX_UNKNOWN)
      return { response: unanswered.at(-1) ?? response, conflicts, isDefinite: unanswered.length === 0 };
    await clock.sleep(wait);
  }
}

/**
 * Example: 200 events add to one total at once. Each backs off steeply, and gives up as soon as its wait would be too long,
 * because waiting in the queue uses no Lambda concurrency.
 */
function waitBeforeQueueing(tries: number, random: number, restMs: number): DurationMs | undefined {
  const wait = busyWait(tries, random);
  return wait > restMs ? undefined : wait;
}

/**
 * Example: the response to a commit is lost, and only a repeat shows whether it was applied. The wait's limit grows fourfold
 * with each try, and stays a fraction of the remaining time to leave room for more tries.
 */
function waitInFunction(tries: number, random: number, restMs: number): DurationMs | undefined {
  const limit = milliseconds(Math.min(MAX_WAIT, restMs / PARTS_OF_THE_REST));
  return limit < RETRY_BASE ? undefined : fullJitter(2 * tries, RETRY_BASE, limit, random);
}

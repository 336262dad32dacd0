import { type EpochMs, seconds } from '../../lambda/core/time.ts';
import type { DeadLetter } from './read-dead-letter.ts';

/** The largest possible clock skew: AWS rejects requests from a machine whose clock is further off. */
const MAX_CLOCK_SKEW = seconds(900);

/**
 * Whether a message was certainly parked before this redrive run received another, which was first received at
 * `receivedAt`. The run began at `startedAt`. The comparison allows for clock skew between this machine and SQS.
 */
export const wasParkedBefore = (
  { message }: DeadLetter,
  receivedAt: EpochMs | undefined,
  startedAt: EpochMs,
): boolean => message.sentAt !== undefined && message.sentAt < Math.max(receivedAt ?? 0, startedAt - MAX_CLOCK_SKEW);

/**
 * Returns a function that says whether a message may have been parked after a redrive began. Call that function for
 * every message.
 *
 * When a batch delivery is redriven, its entries can be parked again within milliseconds, and SQS timestamps them with
 * its own clock. So once the run has seen a batch, its entries also count as recent if their timestamps precede the
 * run's start by less than the maximum clock skew.
 */
export function createRecentCheck(startedAt: EpochMs): (deadLetter: DeadLetter) => boolean {
  const batches = new Set<string>();
  return (deadLetter) => {
    const { sentAt = 0 } = deadLetter.message;
    if (deadLetter.kind !== 'event') return sentAt > startedAt;
    const { source, receivedAt, itemIndex } = deadLetter.envelope;
    const delivery = `${source}#${receivedAt}`;
    if (itemIndex === 'all') batches.add(delivery);
    return sentAt > startedAt - (itemIndex !== 'all' && batches.has(delivery) ? MAX_CLOCK_SKEW : 0);
  };
}

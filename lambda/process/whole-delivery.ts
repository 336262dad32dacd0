/**
 * A delivery of a list as an event of its own.
 *
 * Its entries are events, and what is left for it are those that cannot be used: its body says which and why. So they
 * are kept as any event is that was given up, in one dead letter, with a row that has the same states, the same fence
 * and the same crashes. Only the delivery's own redelivery is no new attempt: nobody has corrected anything by it.
 */

import type { EventRule } from '../core/handler/handler.ts';
import { Permanent } from '../core/handler/handler-errors.ts';
import type { QueuedCopy } from '../core/inbox/claim-decision.ts';
import { days, type EpochMs, plus } from '../core/time.ts';

/** Done when there are no such entries (any more). */
export const wholeDeliveryRule: EventRule<never> = {
  async handle(event) {
    const unusable: string | undefined = event.body;
    if (unusable !== undefined) throw new Permanent(unusable);
  },
};

/** How long the dead-letter queue keeps what work put there. */
const DEAD_LETTERS_KEPT = days(14);

/**
 * A delivery that comes again counts as a copy from before its parking, unless its dead letter can be gone by now: then
 * it is parked anew.
 */
export const redeliveredCopy = (receivedAt: EpochMs): QueuedCopy => ({
  sentAt: plus(receivedAt, -DEAD_LETTERS_KEPT),
  isRedrive: false,
});

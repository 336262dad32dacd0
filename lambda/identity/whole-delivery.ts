/**
 * Treats a whole batch delivery as one event, so that its unusable entries can be parked.
 *
 * The usable entries are separate events. The body of this event lists the unusable ones and the reasons. They are
 * parked in one dead letter, with an inbox row that has the same states, token condition and crash recovery as any
 * other. The one difference is that a redelivery of the batch does not start a new attempt, because it contains the
 * same entries.
 */

import type { EventRule } from '../core/handler/handler.ts';
import { Permanent } from '../core/handler/handler-errors.ts';
import type { MessageInfo } from '../core/inbox/claim-verdict.ts';
import { days, type EpochMs, plus } from '../core/time.ts';

/** Fails permanently while the batch has unusable entries, and otherwise succeeds. */
export const wholeDeliveryRule: EventRule<never> = {
  async handle(event) {
    const unusable: string | undefined = event.body;
    if (unusable !== undefined) throw new Permanent(unusable);
  },
};

/** How long a redelivered batch is not parked again. */
const NOT_PARKED_AGAIN = days(14);

/**
 * Describes a redelivered batch as a message that was sent before the batch was parked, so that it is not parked twice.
 */
export const redeliveryInfo = (receivedAt: EpochMs): MessageInfo => ({
  sentAt: plus(receivedAt, -NOT_PARKED_AGAIN),
  isRedrive: false,
});

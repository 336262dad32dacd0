import type { InboundEvent } from '../core/event.ts';
import { entryHashOf } from '../core/inbox/inbox-key.ts';

/** The payload name of every event whose source never gives two events one ID. */
export const ANY_PAYLOAD = '*';

/**
 * Names the payload of a dead letter where its body cannot: the retries of a source with unique IDs may differ, and an
 * entry can return in another batch. Dead letters with one ID and one name are one parked item.
 */
export const payloadNameOf = (
  event: Pick<InboundEvent, 'itemIndex' | 'body'>,
  hasUniqueIds: boolean,
): string | undefined => (hasUniqueIds && event.itemIndex !== 'all' ? ANY_PAYLOAD : entryHashOf(event));

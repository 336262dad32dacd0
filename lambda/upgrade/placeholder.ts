import { isPlaceholder } from '../authoring/placeholder.ts';
import type { Source } from '../authoring/source.ts';
import type { InboundEvent } from '../core/event.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import type { Opened } from '../identity/open-envelope.ts';

/**
 * Whether an earlier release let this placeholder take over the row of discarded content, which has no message left. The
 * body's hash shows that only if the content is not in the same delivery.
 */
export async function wasTakenByPlaceholder(
  source: Source,
  row: InboxRow,
  placeholder: InboundEvent,
  openDelivery: () => Promise<Opened>,
): Promise<boolean> {
  if (row.discard?.isCurrent !== false || row.bodyHash !== placeholder.bodyHash) return false;
  const delivery = await openDelivery();
  const items = delivery.kind === 'identified' ? delivery.items : [];
  return !items.some(
    (item) => item.kind === 'event' && item.event.key === row.key && !isPlaceholder(source, item.event),
  );
}

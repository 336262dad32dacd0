/**
 * Up to 0.25.0, a replay sent its event's messages again, perhaps with a corrected payload, and recorded each one's last copy
 * in the attribute `emitted`. A copy that it has replaced can still be parked.
 */
import type { Fields } from '../core/encoding/fields.ts';
import { numberOfMessage } from '../core/inbox/inbox-key.ts';
import type { Emission, RowNotes } from '../core/inbox/row-notes.ts';
import { epochMs } from '../core/time.ts';
import { fieldsOf } from '../core/unknown-value.ts';

export function decodeEmissions(row: Fields): RowNotes['emissions'] {
  const { messages } = fieldsOf(row['emitted']);
  if (!Array.isArray(messages)) return undefined;
  return messages
    .map(fieldsOf)
    .map(({ atMs, bodyHash }) => (typeof bodyHash === 'string' ? { at: epochMs(Number(atMs)), bodyHash } : undefined));
}

/** The copy that has replaced this payload of a message, if any. `event` is the row of the message's event. */
export function correctionOf(event: RowNotes | undefined, id: string, bodyHash: string): Emission | undefined {
  // Those releases had no children.
  const last = /\.[^#]*$/.test(id) ? undefined : event?.emissions?.[numberOfMessage(id) - 1];
  return last?.bodyHash === bodyHash ? undefined : last;
}

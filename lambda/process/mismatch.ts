/** Compares a duplicate with the event that its inbox row describes. A difference suggests that two events share an ID. */

import type { InboundEvent } from '../core/event.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import { entryHashOf } from '../core/inbox/inbox-key.ts';
import { type InboxRow, storedType } from '../core/inbox/inbox-row.ts';
import type { EventOutcome } from '../core/outcome.ts';
import type { Telemetry } from '../core/ports.ts';

/** Returns the outcome of a duplicate, and logs how it differs from the first event. */
export function reportDuplicate(
  telemetry: Pick<Telemetry, 'warn'>,
  event: InboundEvent,
  row: InboxRow,
  { hasUniqueIds = false }: Pick<SourceRule, 'hasUniqueIds'>,
): EventOutcome {
  const { source, eventId, types, bodyHash } = event;
  const isOtherDelivery = row.bodyHash !== bodyHash;
  const isRegrouped = isOtherDelivery && isSameEntry(event, row);
  const bodyMismatch = isOtherDelivery && !isRegrouped;
  const outcome = { kind: 'duplicate', bodyMismatch, ...(isRegrouped && { isRegrouped }) } as const;
  const hashes = { source, eventId, firstBodyHash: row.bodyHash, bodyHash };
  // A row under one of the event's earlier IDs may also have an earlier type.
  if (row.key === event.key && !types.map(storedType).includes(row.type)) {
    telemetry.warn('a duplicate has a different type and was not applied: two events may share an ID', {
      ...hashes,
      firstType: row.type,
      eventType: storedType(types[0]),
    });
    return { ...outcome, firstType: row.type };
  }
  if (bodyMismatch && !hasUniqueIds) telemetry.warn('a duplicate has a different body and was not applied', hashes);
  return outcome;
}

/** Without a stored hash of the entry, only an ID that is such a hash proves it equal. */
const isSameEntry = (event: InboundEvent, { entryHash }: InboxRow): boolean =>
  typeof event.itemIndex === 'number' &&
  (entryHash === undefined ? event.eventId.startsWith('body_') : entryHash === entryHashOf(event));

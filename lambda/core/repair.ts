/**
 * A repair posts a correction for an event that was applied wrongly, once.
 *
 * It travels as a copy of the event under a pseudo-source, `repair:<name>:<source>`. So it has an inbox row, a history
 * record and derived keys of its own, and is retried, parked and redriven by the code that does this for events.
 *
 * A header names the application that the repair corrects.
 */

import type { InboundEvent } from './event.ts';
import { inboxKey } from './inbox/inbox-key.ts';
import type { InboxRow } from './inbox/inbox-row.ts';
import { splitTenant } from './inbox/tenant-keys.ts';
import { asReceived, type Envelope } from './queue/envelope.ts';

const REPAIR_SOURCE = /^repair:([^:]+):([^:]+)$/;

/** Holds the claim token of the corrected application. No request has this header, because header names have no colon. */
const CORRECTS_HEADER = 'oncehook:corrects';

/** The error name of a repair that is parked as `replaced`. */
export const APPLICATION_REPLACED = 'ApplicationReplaced';

/** How a repair is parked while `events repair --stop` is in force. */
export const STOPPED = {
  reason: 'stopped',
  error: {
    name: 'RepairStopped',
    message: 'an operator stopped this repair. Discard it, or resume the repair and redrive it',
  },
} as const;

export const repairSource = (name: string, source: string): string => `repair:${name}:${source}`;

/** The name of the repair that a pseudo-source stands for, or `undefined` for any other source. */
export const repairNameOf = (source: string): string | undefined => REPAIR_SOURCE.exec(source)?.[1];

export const isRepairSource = (source: string): boolean => REPAIR_SOURCE.test(source);

/** The source whose events a repair corrects. Any other source is returned unchanged. */
export const originalSource = (source: string): string => REPAIR_SOURCE.exec(source)?.[2] ?? source;

/** The inbox key of a repair. @param row The row of the event, whose ID may be one of its earlier IDs. */
export const repairKey = (name: string, row: Pick<InboxRow, 'source' | 'eventId'>): string =>
  inboxKey(repairSource(name, row.source), row.eventId);

/** Builds the message that repairs the application that `row` records. */
export const toRepairEnvelope = (
  name: string,
  event: Envelope,
  row: Pick<InboxRow, 'source' | 'eventId' | 'claimToken'>,
): Envelope => ({
  ...asReceived(event),
  source: repairSource(name, row.source),
  eventId: row.eventId,
  // Without a rule version, the worker would identify the event again.
  idRule: event.idRule ?? 1,
  earlierIds: undefined,
  sharedId: undefined,
  headers: { ...event.headers, [CORRECTS_HEADER]: row.claimToken },
});

/** The claim token of the application that a repair corrects. */
export const correctedToken = ({ headers }: Pick<InboundEvent, 'headers'>): string | undefined =>
  headers[CORRECTS_HEADER];

/** The source, the tenant and a copy of the headers, as user code sees them. For a repair, they are those of the original event. */
export function asOriginal({
  source,
  headers,
}: Pick<InboundEvent, 'source' | 'headers'>): Pick<InboundEvent, 'source' | 'headers'> & { readonly tenant?: string } {
  const { [CORRECTS_HEADER]: _, ...received } = headers;
  return { ...splitTenant(originalSource(source)), headers: received };
}

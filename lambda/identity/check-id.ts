/**
 * Keeps an event from getting an inbox row under an ID that its retries will not have: the hash of a body in which the preset
 * found no ID, or an ID that the preset no longer gives. An event that already has a row under such an ID continues there.
 */

import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import type { Source } from '../authoring/source.ts';
import type { InboundEvent } from '../core/event.ts';
import { isExpired } from '../core/inbox/inbox-row.ts';
import type { FailureSummary } from '../core/outcome.ts';
import type { Clock } from '../core/ports.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import { isRepairSource } from '../core/repair.ts';
import { isAccepted } from '../core/risks.ts';
import { checkLostUrl } from '../upgrade/envelope.ts';
import { mayHaveFormerId } from '../upgrade/event-ids.ts';
import { checkEarlierIds } from './earlier-rows.ts';
import type { OpenEnvelope } from './open-envelope.ts';
import { lacksId } from './rule-for.ts';

interface CheckIdDeps {
  readonly open: OpenEnvelope;
  readonly readRow: InboxStore['read'];
  readonly clock: Pick<Clock, 'now'>;
}

export type IdVerdict =
  /** With `doubt`, the event must be claimed and parked as `ambiguous-id`. */
  | { readonly kind: 'proceed'; readonly doubt?: FailureSummary | undefined }
  /** These events, which have their current IDs, replace the message. */
  | { readonly kind: 'move'; readonly events: readonly InboundEvent[] }
  | { readonly kind: 'park'; readonly error: FailureSummary };

const MISSING_ID: FailureSummary = {
  name: 'MissingId',
  message:
    "the event has no value at the ID's locations. Correct id, deploy and redrive. If the ID is in a header, have the event resent instead, and discard this one. If such events have no ID, end the list id with 'body-hash', or set unnamed: 'body' in definePreset",
};

/** @throws OncehookError if the body or the row cannot be read. */
export async function checkId(
  deps: CheckIdDeps,
  source: Source,
  envelope: Envelope,
  event: InboundEvent,
): Promise<IdVerdict> {
  const verdict = await checkRetriesId(deps, source, envelope, event);
  if (verdict.kind !== 'proceed' || isAccepted('ambiguous-id', envelope.wait?.accepted)) return verdict;
  return { kind: 'proceed', doubt: await checkLostUrl(source, envelope, deps.readRow) };
}

async function checkRetriesId(
  deps: CheckIdDeps,
  source: Source,
  envelope: Envelope,
  event: InboundEvent,
): Promise<IdVerdict> {
  const isMissing = lacksId(source, event);
  // A repair has the ID of the row that it corrects.
  if ((!isMissing && !mayHaveFormerId(source, event)) || isRepairSource(source.name)) return { kind: 'proceed' };
  const row = await deps.readRow(event.key);
  if (row !== undefined && !isExpired(row, deps.clock.now())) return { kind: 'proceed' };
  if (isMissing && (await checkEarlierIds(deps.readRow, deps.clock, event)).kind !== 'process')
    return { kind: 'proceed' };

  const delivery = await deps.open.identify(source, envelope);
  const events = (delivery.kind === 'identified' ? delivery.items : [])
    .filter((_, index) => index === (event.itemIndex ?? index))
    .flatMap((item) => (item.kind === 'event' ? item.event : []));
  const isRenamed = events.length > 0 && events.every((each) => each.key !== event.key && !lacksId(source, each));
  if (isRenamed) return { kind: 'move', events };
  return isMissing ? { kind: 'park', error: MISSING_ID } : { kind: 'proceed' };
}

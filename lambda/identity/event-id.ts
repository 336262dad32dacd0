/** Computes an event's ID. IDs are stored data, so read `upgrade/event-ids.ts` before you change how one is derived. */

import type { IdentifiableEvent, Source } from '../authoring/define-sources.ts';
import { stringifyJson } from '../core/encoding/json.ts';
import { bodyEventId, inboxEventId, sha256Hex } from '../core/inbox/inbox-key.ts';
import { splitTenant } from '../core/inbox/tenant-keys.ts';
import { summarise } from '../core/outcome.ts';
import { UserError } from '../core/user-error.ts';
import { withoutPath } from '../providers/engine/body-path.ts';
import { idAt } from '../providers/engine/event-id.ts';
import { hashOfValue } from '../providers/engine/fingerprint.ts';
import { allIdsOf } from '../upgrade/event-ids.ts';
import type { Entry, IdContext, Ids } from './id-context.ts';

type Problem = { readonly problem: string };

/** The event's current ID, and its earlier IDs where they differ. */
export function idsOf(context: IdContext, entry: Entry): Ids | Problem {
  const { source, allHeaders, headers } = context;
  const { provider } = source;
  const { body, types } = entry;
  const given = idAt(provider, allHeaders, body);
  const id = given === undefined ? hashId(context, entry) : inboxEventId(given);
  if (typeof id !== 'string') return id;
  const current = applyOverride(source, { source: source.name, id, type: types[0], body, headers });
  if ('problem' in current) return current;
  return allIdsOf(context, entry, {
    given,
    eventId: current.eventId,
    contentId() {
      const hashed = entry.itemIndex === undefined ? id : contentId(context, body);
      return typeof hashed === 'string' ? hashed : id;
    },
    override(event) {
      const named = applyOverride(source, { ...event, source: source.name, headers });
      return 'problem' in named ? undefined : named.eventId;
    },
  });
}

/** The ID of a batch as a whole, under which its unusable entries are parked. */
export function batchId({ source, hashes, receipt }: IdContext): string {
  const id = bodyEventId(hashes.signed, 'all');
  return source.provider.unnamed === 'delivery' ? `${id}_${receipt}` : id;
}

/** Returns the {@link IdContext.receipt} in a {@link batchId}, if it has one. */
export const receiptIn = (eventId: string): string | undefined => /^body_\w+_all_(\w+)$/.exec(eventId)?.[1];

function hashId(context: IdContext, { body, itemIndex, occurredAt }: Entry): string | Problem {
  const { source, hashes, receipt } = context;
  const { unnamed, restampedField } = source.provider;
  // Without a time, only that field separates two events with equal content.
  if (restampedField !== undefined && occurredAt !== undefined)
    return bodyEventId(hashOfValue(withoutPath(body, restampedField)));
  if (itemIndex === undefined || unnamed === 'position' || unnamed === 'delivery') {
    const id = bodyEventId(hashes.original, itemIndex);
    return unnamed === 'delivery' && occurredAt === undefined ? `${id}_${receipt}` : id;
  }
  return contentId(context, body);
}

function contentId({ occurrences }: IdContext, body: unknown): string | Problem {
  try {
    const hash = sha256Hex(stringifyJson(body));
    const repeats = occurrences?.get(hash);
    occurrences?.set(hash, (repeats ?? 0) + 1);
    return bodyEventId(hash, repeats);
  } catch (error) {
    const reason = error instanceof UserError ? `cannot be hashed: ${error.message}` : 'is nested too deeply to hash';
    return { problem: `the entry has no ID and ${reason}` };
  }
}

/** The ID that the source's own `id` function gives the event, if it has one. */
function applyOverride(source: Source, event: IdentifiableEvent): { readonly eventId: string } | Problem {
  if (source.id === undefined) return { eventId: event.id };
  let id: unknown;
  try {
    id = source.id({ ...event, ...splitTenant(source.name) });
  } catch (error) {
    const { name, message } = summarise(error);
    return { problem: `the id override of the source failed: ${name}: ${message}` };
  }
  if (id === event.id) return { eventId: event.id };
  return typeof id === 'string' && id.trim() !== ''
    ? { eventId: inboxEventId(id) }
    : { problem: 'the id override of the source did not return a non-empty string' };
}

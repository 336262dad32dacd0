/**
 * Splits and classifies the entries of Meta's batches. Every event has the shape `{ field, value, entry }`.
 */

import { isRecord, valueAt } from '../../core/unknown-value.ts';
import { listed } from './batch.ts';
import { idAt } from './event-id.ts';
import type { EventTime } from './preset.ts';

/** The arrays in which Messenger and Instagram deliver conversations. */
const CHANNELS = ['messaging', 'standby'];

/** Fields that any messaging event may have. The remaining object names its kind. */
const COMMON_FIELDS = ['sender', 'recipient', 'prior_message'];

/**
 * Splits Meta's entries into events. All `changes` come first, because messages queued by earlier releases count
 * positions among changes only.
 */
export const splitEntries = (entries: readonly unknown[]): readonly unknown[] => [
  ...entries.flatMap((entry) => (listed(valueAt(entry, ['changes'])) ?? []).map((change) => withEntry(change, entry))),
  ...entries.flatMap(otherEvents),
];

function otherEvents(entry: unknown): readonly unknown[] {
  if (!isRecord(entry)) return [undefined];
  if (['changes', ...CHANNELS].every((name) => entry[name] === undefined)) {
    return ['field' in entry ? withEntry(pick(entry, ['field', 'value']), entry) : undefined];
  }
  // A messaging event has its own timestamp. The entry's time is left out because it may change when events are regrouped.
  return CHANNELS.flatMap((field) =>
    (listed(entry[field]) ?? []).map((value) =>
      isRecord(value) ? { field, value, entry: pick(entry, ['id']) } : null,
    ),
  );
}

const withEntry = (change: unknown, entry: unknown): unknown =>
  isRecord(change) && isRecord(entry) ? { ...change, entry: pick(entry, ['id', 'time']) } : change;

const pick = (record: Record<string, unknown>, names: readonly string[]): Record<string, unknown> =>
  Object.fromEntries(names.filter((name) => name in record).map((name) => [name, record[name]]));

/** Fewer contacts are left alone, because a source's `id` function can read them, and must keep its results. */
const MAX_SHARED_CONTACTS = 100;

const textsOf = (object: unknown): readonly unknown[] =>
  isRecord(object) ? Object.values(object).filter((value) => typeof value === 'string') : [];

/**
 * Gives each event of a change with many contacts only those that its message or status names, or the work would grow
 * with the square of the change. The first event also gets the rest, so that a search of payloads finds them.
 */
export function withOwnContacts(events: readonly unknown[]): readonly unknown[] {
  const contacts = valueAt(events[0], ['value', 'contacts']);
  if (!Array.isArray(contacts) || contacts.length <= MAX_SHARED_CONTACTS) return events;
  const byId = new Map(
    contacts.toReversed().flatMap((contact) => textsOf(contact).map((id) => [id, contact] as const)),
  );
  const own = events.map((event) => {
    const named = ['messages', 'statuses'].flatMap((list) => textsOf(valueAt(event, ['value', list, '0'])));
    return [...new Set(named.flatMap((id) => byId.get(id) ?? []))];
  });
  const given = new Set(own.flat());
  own[0] = [...(own[0] ?? []), ...contacts.filter((contact) => !given.has(contact))];
  return events.map((event, n) =>
    isRecord(event) && isRecord(event['value']) ? { ...event, value: { ...event['value'], contacts: own[n] } } : event,
  );
}

/** The types of a messaging event, such as `messaging.postback` and `messaging`. */
export function messagingTypes(event: unknown): readonly string[] | undefined {
  const channel = CHANNELS.find((name) => name === valueAt(event, ['field']));
  const value = valueAt(event, ['value']);
  if (channel === undefined || !isRecord(value)) return undefined;
  const kind = kindOf(value);
  return kind === undefined ? [channel] : [`${channel}.${kind}`, channel];
}

function kindOf(value: Record<string, unknown>): string | undefined {
  // Accepting these flags as text too would change an event's type, which is part of its ID.
  if (valueAt(value, ['message', 'is_deleted']) === true) return 'deleted';
  if (valueAt(value, ['message', 'is_echo']) === true) return 'echo';
  return ['message', 'postback', ...Object.keys(value)].find(
    (name) => !COMMON_FIELDS.includes(name) && isRecord(value[name]),
  );
}

/** The ID of a message. Its echo, deletion and standby copy have the same `mid`, so the type is part of the ID. */
export function messageId(event: unknown): string | undefined {
  const type = messagingTypes(event)?.[0];
  const mid = idAt({ id: [{ json: ['value', 'message', 'mid'] }] }, {}, event);
  return type === undefined || mid === undefined ? undefined : `${mid}|${type}`;
}

/** Where a messaging event has its time. Unlike WhatsApp's, it is in milliseconds. */
export const messagingTime = (event: unknown): readonly EventTime[] =>
  messagingTypes(event) === undefined ? [] : [{ from: { json: ['value', 'timestamp'] }, unit: 'ms' }];

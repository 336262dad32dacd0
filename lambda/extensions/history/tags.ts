import type { Source } from '../../authoring/source.ts';
import { HISTORY } from '../../contract.ts';
import type { InboundEvent } from '../../core/event.ts';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { splitTenant } from '../../core/inbox/tenant-keys.ts';
import { summarise } from '../../core/outcome.ts';
import type { Telemetry } from '../../core/ports.ts';
import { valuesAt } from '../../core/unknown-value.ts';

/** Longest tag in UTF-8 bytes. Its index entry then stays within one write unit. */
export const MAX_TAG_BYTES = 256;

/** What a tombstone keeps of a tag. It can confirm a guess, so no command prints it. */
export const hashTag = (tag: string): string => `erased:${sha256Hex(tag).slice(0, 32)}`;

/** The event's search keys. A faulty `tags` function loses tags, with a warning, and never the event. */
export function tagsOf(source: Source, event: InboundEvent, telemetry: Pick<Telemetry, 'warn'>): readonly string[] {
  if (event.itemIndex === 'all') return [];
  const { eventId, types, body, headers } = event;
  const warn = (reason: string): void =>
    telemetry.warn('history tags were dropped', { source: source.name, eventId, reason });
  if (source.tags === undefined) return usable(defaultTags(source, event));
  try {
    const given: unknown = source.tags({ ...splitTenant(source.name), id: eventId, type: types[0], body, headers });
    if (!Array.isArray(given)) {
      // An async function's rejection would otherwise end the process.
      Promise.resolve(given).catch(() => {});
      warn('tags must return an array of strings, synchronously');
      return [];
    }
    const tags = usable(given);
    if (given.some((tag) => (tag ?? '') !== '' && !tags.includes(String(tag)))) {
      warn(`tags must return at most ${HISTORY.tagIndexes.length} strings of up to ${MAX_TAG_BYTES} bytes`);
    }
    return tags;
  } catch (error) {
    warn(`tags threw ${summarise(error).name}`);
    return [];
  }
}

function defaultTags({ provider }: Source, { body, headers }: InboundEvent): readonly unknown[] {
  const { tags = [], tagHeaders = [], tagPattern } = provider;
  const values = [...tagHeaders.map((name) => headers[name]), ...tags.flatMap((path) => valuesAt(body, path))];
  if (tagPattern === undefined) return values;
  const pattern = new RegExp(tagPattern);
  return values.flatMap((value) => (typeof value === 'string' ? (pattern.exec(value)?.slice(1) ?? [value]) : [value]));
}

function usable(values: readonly unknown[]): readonly string[] {
  const tags = values
    .filter((value) => ['string', 'number', 'bigint'].includes(typeof value))
    .map(String)
    .filter((tag) => tag !== '' && tag.isWellFormed() && Buffer.byteLength(tag) <= MAX_TAG_BYTES);
  return [...new Set(tags)].slice(0, HISTORY.tagIndexes.length);
}

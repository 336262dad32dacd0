/** Finds failed events, and the events of failed or parked messages, through the inbox's attention index. */
import type { Source } from '../../lambda/authoring/source.ts';
import { eventOfMessage, OUTBOX_SOURCE } from '../../lambda/core/inbox/inbox-key.ts';
import { MAX_KEYS_AT_ONCE } from '../../lambda/core/inbox/inbox-record.ts';
import type { InboxRow } from '../../lambda/core/inbox/inbox-row.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { indexKeysOf } from '../../lambda/extensions/history/records/timeline.ts';
import { hasChangedRules, ID_RULE } from '../../lambda/identity/id-rule.ts';
import { hasPlaceholder } from '../../lambda/providers/engine/event-id.ts';
import type { IndexEntry } from '../aws/operator-history.ts';
import { unavailable } from '../base/expected-error.ts';
import { matchesSource, type SourceFilter } from '../base/source-filter.ts';
import type { HistoryServices } from './event-services.ts';
import { type EventStatus, splitKey } from './event-summary.ts';
import { isOwnSource } from './find-event.ts';
import type { MessageStatus } from './messages.ts';
import { readRows } from './read-rows.ts';

interface AttentionFilter extends SourceFilter {
  readonly status?: EventStatus | undefined;
  readonly messageStatus?: MessageStatus | undefined;
  readonly keysPerShard?: number | undefined;
}

/** Bounds the memory of a search. It is far more than a queue can have in flight. */
const MAX_KEYS_PER_SHARD = 1_000_000;

export const usesAttention = ({ status, messageStatus }: AttentionFilter): boolean =>
  status === 'failed' || messageStatus === 'failed' || messageStatus === 'parked';

/**
 * The inbox keys of the events that can match, or `undefined` if the index cannot tell.
 *
 * @param onlyIfFew For a search that has a narrow index of its own.
 */
export async function attentionKeysFor(
  { inbox }: HistoryServices,
  filter: AttentionFilter,
  onlyIfFew: boolean,
): Promise<readonly string[] | undefined> {
  if (!usesAttention(filter)) return undefined;
  const limit = onlyIfFew ? MAX_KEYS_AT_ONCE : (filter.keysPerShard ?? MAX_KEYS_PER_SHARD);
  // A message that an operator has parked is indexed as failed until it returns to the consumer.
  const lists = [await inbox.firstAttentionKeys('failed', limit)];
  if (filter.messageStatus === 'parked') lists.push(await inbox.firstAttentionKeys('parked', limit));
  if (filter.messageStatus === 'failed') lists.push(await inbox.firstAttentionKeys('waiting', limit));
  const events = lists
    .flatMap(({ keys }) => keys)
    .flatMap((key) => {
      const { source, eventId } = splitKey(key);
      if (filter.status === 'failed') return isOwnSource(source) ? [] : key;
      return source === OUTBOX_SOURCE ? eventOfMessage(eventId) : [];
    });
  // The row of a message with a very long ID has a hash in its key, and so names no event.
  if (events.includes('') || lists.some(({ isComplete }) => !isComplete)) return undefined;
  return [...new Set(events)].filter((key) => matchesSource(key, filter));
}

/** The events' positions in history, or `undefined` if one of them may be recorded under another key than its row. */
export async function attentionEntries(
  { history, inbox, deployment }: HistoryServices,
  keys: readonly string[],
): Promise<readonly IndexEntry[] | undefined> {
  const records = await history.readMany(keys);
  const unrecorded = await readRows(
    inbox,
    keys.filter((key) => !records.has(key)),
  );
  const sources = unrecorded.size === 0 ? undefined : await deployment.sources().catch(unavailable);
  for (const { row } of unrecorded.values())
    if (mayHaveEarlierId(row, sources?.get(withoutTenant(row.source)))) return undefined;
  return [...records.values()].map(({ key, receivedAt, itemIndex }) => ({
    key,
    position: indexKeysOf('other', key, receivedAt, itemIndex).position,
  }));
}

/** Whether an event with another ID can have continued this row; see `lambda/identity/earlier-rows.ts`. */
function mayHaveEarlierId({ eventId, idRule }: InboxRow, source: Source | undefined): boolean {
  if (source === undefined) return true;
  if (source.history === false) return false;
  const { provider } = source;
  if (idRule === ID_RULE) return provider.unnamed === 'position';
  // A deployment's snapshot does not show that a preset has a longer ID.
  return hasChangedRules(provider) || hasPlaceholder(eventId) || provider.name === 'linear';
}

/** Selects the waiting events that `events retry` and `events park` act on: those whose last attempt failed. */
import { LEGACY_TIMELINE } from '../../lambda/core/history/timeline.ts';
import { isOwnSource } from '../inbox/find-event.ts';
import type { HistoryServices } from './event-services.ts';
import { type KnownEvent, splitKey, statusOf } from './event-summary.ts';
import { type EventFilter, matches, searchHistory } from './search-history.ts';

/**
 * Yields the matching waiting events a page at a time. Neither its memory nor its requests per event grow with the
 * backlog, and it reads no finished event.
 *
 * Events that wait in the queue come first, oldest first. Those that wait for their provider, and those that history
 * does not know, follow in no order.
 */
export async function* selectWaiting(services: HistoryServices, given: EventFilter): AsyncIterable<KnownEvent> {
  const { inbox, history } = services;
  const filter = { ...given, status: 'failed' } as const;
  // The inbox lists an event with an earlier ID under a key that history does not know. Such events are rare.
  const earlierKeys = new Set<string>();
  for await (const { events } of searchHistory(services, {
    ...filter,
    timelines: ['queued', LEGACY_TIMELINE],
    oldestFirst: true,
  })) {
    for (const event of events.filter(({ record }) => record.state === 'queued')) {
      if (event.record.rowKey !== undefined) earlierKeys.add(event.record.rowKey);
      yield event;
    }
  }

  for await (const page of inbox.attentionPages('failed')) {
    const keys = page.filter((key) => !isOwnSource(splitKey(key).source) && !earlierKeys.has(key));
    const records = await history.readMany(keys);
    const others = keys.filter((key) => records.get(key)?.state !== 'queued');
    for (const [key, listed] of others.length === 0 ? [] : await inbox.readMany(others)) {
      if (listed.kind !== 'row') continue;
      const event: KnownEvent = { record: records.get(key), inbox: listed.record };
      if (matches(event, filter)) yield event;
    }
  }
}

/** Why an event cannot be retried or parked, or `undefined` if it can. */
export function obstacleOf(event: KnownEvent): string | undefined {
  const status = statusOf(event);
  if (status === 'parked') return 'it is parked. To retry it, use: oncehook dlq redrive';
  if (status === 'claimed') return 'an attempt is running, or crashed and will be retried';
  if (status === 'queued') return 'it is queued for an attempt';
  if (status !== 'failed') return `it is not waiting; its status is ${status}`;
  if (event.record?.itemIndex === 'all') return 'it is a whole batch';
  return event.record?.bodyHash === undefined || event.record.erased !== undefined
    ? 'history has no payload'
    : undefined;
}

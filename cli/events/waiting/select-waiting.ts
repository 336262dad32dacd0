/** Selects the waiting events that `events retry` and `events park` act on: those whose last attempt failed. */

import { OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import { stateOf } from '../../../lambda/core/inbox/row-state.ts';
import type { EpochMs } from '../../../lambda/core/time.ts';
import type { Terminal } from '../../base/ports.ts';
import { matchesSource } from '../../base/source-filter.ts';
import { suggestRedrive } from '../../inbox/redelivery-advice.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type EventStatus, type KnownEvent, splitKey, statusOf, summaryOf } from '../../records/event-summary.ts';
import { isOwnSource } from '../../records/find-event.ts';
import { countOf } from '../../records/report.ts';
import { type EventFilter, matches, searchHistory } from '../../records/search-history.ts';

/**
 * Yields the matching waiting events a page at a time. Memory use and the requests per event do not grow with the
 * backlog, and no finished event is read.
 *
 * Events in the events queue come first, oldest first. They are followed, in no order, by events that wait for their
 * provider to resend them and events that have no history record.
 */
export async function* selectWaiting(services: HistoryServices, given: EventFilter): AsyncIterable<KnownEvent> {
  const { inbox, history } = services;
  const filter = { ...given, status: 'failed', withRepairs: true } as const;
  // The inbox keys of events whose rows were created under an earlier event ID rule. History has these events under
  // different keys, so the second loop would otherwise yield them again. Such events are rare.
  const earlierKeys = new Set<string>();
  for await (const { events } of searchHistory(services, {
    ...filter,
    timelines: ['queued'],
    oldestFirst: true,
  })) {
    for (const event of events.filter(({ record }) => record.state === 'queued')) {
      if (event.record.rowKey !== undefined) earlierKeys.add(event.record.rowKey);
      yield event;
    }
  }

  for await (const page of inbox.attentionPages('failed')) {
    const keys = page.filter(
      (key) =>
        !isOwnSource(splitKey(key).source) && !earlierKeys.has(key) && matchesSource(key, { tenant: given.tenant }),
    );
    const records = await history.readMany(keys);
    const others = keys.filter((key) => records.get(key)?.state !== 'queued');
    for (const [key, listed] of others.length === 0 ? [] : await inbox.readMany(others)) {
      if (listed.kind !== 'row') continue;
      const event: KnownEvent = { record: records.get(key), inbox: listed.record };
      filter.onRead?.(event);
      if (matches(event, filter)) yield event;
    }
  }
}

/** Why an event cannot be retried or parked, or `undefined` if it can. */
export function obstacleOf(event: KnownEvent): string | undefined {
  const status = statusOf(event);
  if (event.inbox?.row.source === OUTBOX_SOURCE) return 'it is an outbox message. Name its event, and add --messages';
  if (status === 'parked') return `it is parked. To retry it, use: ${suggestRedrive(summaryOf(event))}`;
  if (status === 'claimed') return 'an attempt is running, or it timed out or crashed and awaits a retry or a resend';
  if (status === 'queued') return 'it was queued, and its attempt has not started';
  if (status !== 'failed') return `it is not waiting; its status is ${status}`;
  return obstacleOfPayload(event);
}

/** An event whose attempt has crashed can be retried too, because no message or resend may be left to finish it. */
export function obstacleOfRetry(event: KnownEvent, now: EpochMs): string | undefined {
  const row = event.inbox?.row;
  const hasCrashed = row !== undefined && row.source !== OUTBOX_SOURCE && stateOf(row, { now }) === 'crashed';
  return hasCrashed ? obstacleOfPayload(event) : obstacleOf(event);
}

function obstacleOfPayload({ record }: KnownEvent): string | undefined {
  if (record?.itemIndex === 'all') return 'it is a whole batch';
  return record?.bodyHash === undefined || record.erased !== undefined ? 'history has no payload' : undefined;
}

/** An event in these statuses has not failed, so it cannot be parked. */
const UNPARKABLE: readonly EventStatus[] = ['queued', 'claimed'];

/** Counts the events of a tag or tenant that `events park` cannot stop. For other filters, that would read every event. */
export async function noteUnparkable(
  services: HistoryServices,
  filter: EventFilter,
  terminal: Terminal,
): Promise<void> {
  if ((filter.tag ?? filter.tenant) === undefined) return;
  let count = 0;
  for await (const { events } of searchHistory(services, filter))
    count += events.filter((event) => UNPARKABLE.includes(statusOf(event))).length;
  if (count > 0)
    terminal.note(
      `Not stopped: ${countOf(count)} running or not yet started. An event can be parked once it has failed.`,
    );
}

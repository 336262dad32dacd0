/** Lists parked work for the console. The dead letters say what is parked and why, and history adds an event's tags. */

import { eventTimeOf } from '../../lambda/core/inbox/dedup-window.ts';
import { eventOfMessage } from '../../lambda/core/inbox/inbox-key.ts';
import { type EpochMs, toIso } from '../../lambda/core/time.ts';
import { type DeadLetter, type DlqName, isFromInbox, isHeld } from '../../lambda/keep/dead-letter.ts';
import type {
  EventMessage,
  MessageQueue,
  ParkedEvents,
  ParkedMessage,
  ParkedMessages,
  ParkedOfEvent,
  ParkedRow,
  Parking,
} from '../base/views.ts';
import type { EventServices } from '../records/event-services.ts';
import { splitKey } from '../records/event-summary.ts';
import { listParked } from '../records/list-events.ts';
import { scanChoice } from './open-dlq.ts';
import { type ParkedDetails, readDetails } from './parked-details.ts';
import { parkingOf } from './parking.ts';
import { type DlqScan, itemsOf, type ScanOptions, scanParked } from './scan-parked.ts';
import { listDeadLetters } from './select-messages.ts';

const MAX_LISTED = 1000;

/** The parked events that the tables show, and those that only the bucket has, such as one that SQS has moved. */
export async function listParkedEvents(services: EventServices): Promise<ParkedEvents> {
  const { events, isTruncated } = await listParked(services);
  const found = new Map<string, ParkedRow>(events.map((event) => [event.key, event]));
  const narrow: ScanOptions['narrow'] = (items) => {
    const shown = itemsOf(found.keys(), items);
    return isTruncated ? shown : [...new Set([...shown, ...items])].slice(0, shown.length + MAX_LISTED);
  };
  for await (const row of rowsOf(
    services,
    await scanParked(services, { queue: 'events', omitsSettled: true, narrow }),
  )) {
    const known = found.get(row.key);
    // Of several payloads, `dlq show` explains the first.
    if (known?.parking === undefined) found.set(row.key, { ...known, ...row, tags: known?.tags ?? [] });
  }
  return { events: [...found.values()], isTruncated };
}

export async function listParkedMessages(services: EventServices, queue: MessageQueue): Promise<ParkedMessages> {
  const scan = await scanWithHeld(services, queue);
  const messages = await collectMessages(rowsOf(services, scan));
  return {
    messages: messages.slice(0, MAX_LISTED),
    isTruncated: messages.length > MAX_LISTED || scan.missed() !== undefined,
  };
}

/** Reads only the dead letters of this event and of these messages. */
export async function findParkedOfEvent(
  services: EventServices,
  key: string,
  emitted: readonly EventMessage[],
): Promise<ParkedOfEvent> {
  const read = async (queue: DlqName, keys: readonly string[]) =>
    rowsOf(
      services,
      await scanParked(services, { queue, omitsSettled: true, narrow: (items) => itemsOf(keys, items) }),
    );
  const [event] = await Array.fromAsync(await read('events', [key]));
  const ids = emitted.filter(({ status }) => status !== 'consumed').map(({ id }) => id);
  const messages = ids.length === 0 ? [] : await collectMessages(await read('outbox', ids));
  const inBucket = new Set(messages.map(({ key }) => key));
  // Only the inbox has a held message, or one whose payload is gone. That search reads every failed message.
  const others = emitted.filter(
    ({ id, status, mayBeQueued }) => status === 'parked' && mayBeQueued !== true && !inBucket.has(id),
  );
  if (others.length === 0) return { event, messages };
  const keys = new Set(others.map(({ id }) => id));
  const held = await collectMessages(rowsOf(services, await scanWithHeld(services, 'outbox', keys), keys));
  return { event, messages: [...messages, ...held] };
}

const scanWithHeld = (services: EventServices, queue: MessageQueue, keys?: ReadonlySet<string>): Promise<DlqScan> =>
  scanChoice(
    services,
    { queue, ...(keys && { keys }) },
    { interruption: new AbortController().signal, access: 'read' },
  );

/** Newest first. It stops once it has more than `MAX_LISTED`. Of two payloads of a message, it prefers a replay's. */
async function collectMessages(rows: AsyncIterable<ParkedMessage>): Promise<readonly ParkedMessage[]> {
  const found = new Map<string, ParkedMessage>();
  for await (const row of rows) {
    if (row.receivedAt >= (found.get(row.key)?.receivedAt ?? '')) found.set(row.key, row);
    if (found.size > MAX_LISTED) break;
  }
  return [...found.values()].toSorted((a, b) => b.receivedAt.localeCompare(a.receivedAt));
}

async function* rowsOf(
  services: EventServices,
  scan: DlqScan,
  keys?: ReadonlySet<string>,
): AsyncIterable<ParkedMessage> {
  // One row stands for every payload of its ID, so those rows share one list, which grows as the payloads are read.
  const versionsById = new Map<string, string[]>();
  for await (const deadLetters of listDeadLetters(scan, keys === undefined ? {} : { keys })) {
    const detailsOf = await readDetails(services, deadLetters);
    for (const each of deadLetters) {
      const [details, versions] = [detailsOf(each), versionsById.getOrInsert(each.identity, [])];
      versions.push(details.version);
      yield toRow(each, details, { ...parkingOf(each, details, services.clock.now()), versions });
    }
  }
}

function toRow(deadLetter: DeadLetter, details: ParkedDetails, parking: Parking): ParkedMessage {
  const { identity, types, message } = deadLetter;
  const { row, reason: parkReason, error, openCalls } = details;
  const common = {
    key: identity,
    messageId: identity,
    target: null,
    type: types[0] ?? '',
    status: 'parked',
    attempts: row?.attempts ?? 0,
    tags: [],
    lastError: error ?? null,
    openCalls,
    parkReason,
    parking,
    payload: 'none',
  } as const;
  if (deadLetter.kind === 'unreadable') {
    const lastError = { name: 'Error', message: deadLetter.problem };
    return { ...common, source: '', eventId: '', receivedAt: isoOf(message.sentAt), lastError };
  }
  if (deadLetter.kind === 'event') {
    const { envelope } = deadLetter;
    const eventTime = parkReason === 'expired' ? eventTimeOf(envelope) : undefined;
    const times = {
      receivedAt: toIso(envelope.receivedAt),
      ...(eventTime !== undefined && { eventTime: toIso(eventTime) }),
    };
    return { ...common, ...splitKey(identity), ...times };
  }
  const { name, target = null, createdAt } = deadLetter;
  // If a message is not in the DLQ, only its inbox row tells when it was emitted.
  const emittedAt = isFromInbox(message) ? undefined : (createdAt ?? message.sentAt);
  return {
    ...common,
    ...splitKey(eventOfMessage(name.id)),
    messageId: name.id,
    target,
    isHeld: isHeld(message) || undefined,
    receivedAt: isoOf(emittedAt ?? row?.receivedAt),
  };
}

const isoOf = (at: EpochMs | undefined): string => (at === undefined ? '' : toIso(at));

/** Counts what is parked, and lists it for the console. */

import { eventOfMessage } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRow } from '../../lambda/core/inbox/inbox-row.ts';
import { isOnHold, stateOf } from '../../lambda/core/inbox/row-state.ts';
import { toIso } from '../../lambda/core/time.ts';
import { oneLine } from '../../lambda/core/user-error.ts';
import { type DeadLetter, DLQ_NAMES, type DlqName, isFromInbox, isHeld } from '../../lambda/keep/dead-letter.ts';
import type { Deployment } from '../aws/deployment.ts';
import { isExpectedError } from '../base/expected-error.ts';
import type { Terminal } from '../base/ports.ts';
import { plural } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import type {
  EventRow,
  MessageQueue,
  ParkedCounts,
  ParkedEvents,
  ParkedMessage,
  ParkedMessages,
} from '../base/views.ts';
import type { EventServices } from '../records/event-services.ts';
import { splitKey } from '../records/event-summary.ts';
import { listParked } from '../records/list-events.ts';
import { readConsumerRows } from '../records/messages.ts';
import { listOpenCalls } from '../records/open-calls.ts';
import { describeHeld, sampleHeld } from './held-in-inbox.ts';
import { scanChoice } from './open-dlq.ts';
import { itemsOf, type ScanOptions, scanParked } from './scan-parked.ts';
import { listDeadLetters } from './select-messages.ts';

/** The number that the alarms see: the bucket's items, and the dead letters on their way there. */
export async function countItems(deployment: Pick<Deployment, 'parked'>, queue: DlqName): Promise<number> {
  const parked = await deployment.parked();
  // The DLQ comes first, so that a dead letter which moves meanwhile is not missed.
  return (await parked.countUnkept(queue)) + (await parked.list(queue)).length;
}

/** @throws UserError if a queue or the bucket cannot be read. */
export async function countParked(deployment: Deployment): Promise<ParkedCounts> {
  const [deadLetters = 0, outbox = 0, deliveries = 0] = await Promise.all(
    DLQ_NAMES.map((queue) => countItems(deployment, queue)),
  );
  return { deadLetters, outbox, deliveries, hasRepairs: deadLetters > 0 && (await hasRunRepairs(deployment)) };
}

/** It only affects the wording, so an operator who may not read the inbox still gets the counts. */
async function hasRunRepairs(deployment: Deployment): Promise<boolean> {
  try {
    return (await (await deployment.sequences()).repairSources()).length > 0;
  } catch (error) {
    if (!isExpectedError(error)) throw error;
    return false;
  }
}

/** One line for each dead-letter queue that is not empty, other than `except`, with the command that lists it. */
export function describeParked(
  { deadLetters, outbox, deliveries, hasRepairs }: ParkedCounts,
  except?: DlqName,
  label = 'Parked now',
): readonly string[] {
  const queues = [
    ['events', deadLetters, `${plural(deadLetters, 'event')}${hasRepairs ? ' (including any repairs)' : ''}`, ''],
    ['outbox', outbox, plural(outbox, 'outbox message'), ' --queue outbox'],
    ['deliveries', deliveries, plural(deliveries, 'outbound webhook'), ' --queue deliveries'],
  ] as const;
  return queues
    .filter(([queue, count]) => count > 0 && queue !== except)
    .map(([, , counted, option]) => `${label}: about ${counted}. See: ${suggest(`dlq list${option}`)}`);
}

/** Points from a list of one dead-letter queue to the others. */
export async function noteOtherQueues(
  services: EventServices,
  listed: DlqName,
  terminal: Pick<Terminal, 'note'>,
  label?: string,
): Promise<void> {
  try {
    for (const line of describeParked(await countParked(services.deployment), listed, label)) terminal.note(line);
    if (listed !== 'outbox')
      for (const line of describeHeld(await sampleHeld(services))) terminal.note(`Held: ${line}`);
  } catch (error) {
    if (!isExpectedError(error)) throw error;
    terminal.note(`The other dead-letter queues could not be checked. ${oneLine(error)}`);
  }
}

const MAX_LISTED = 1000;

/** The parked events that the tables show, and those that only the bucket has, such as one that SQS has moved. */
export async function listParkedEvents(services: EventServices): Promise<ParkedEvents> {
  const { events, isTruncated } = await listParked(services);
  if (isTruncated) return { events, isTruncated };
  const narrow: ScanOptions['narrow'] = (items) => {
    const shown = new Set(
      itemsOf(
        events.map(({ key }) => key),
        items,
      ),
    );
    return items.filter((item) => !shown.has(item)).slice(0, MAX_LISTED);
  };
  const others = new Map<string, EventRow>();
  const scan = await scanParked(services, { queue: 'events', omitsSettled: true, narrow });
  for await (const deadLetters of listDeadLetters(scan, {}))
    for (const each of deadLetters) if (each.kind === 'event') others.set(each.identity, toParkedEvent(each));
  return { events: [...events, ...others.values()], isTruncated };
}

const toParkedEvent = ({ identity, envelope, reason }: Extract<DeadLetter, { readonly kind: 'event' }>): EventRow => ({
  key: identity,
  ...splitKey(identity),
  type: envelope.types[0],
  status: 'parked',
  receivedAt: toIso(envelope.receivedAt),
  attempts: 0,
  tags: [],
  lastError: envelope.wait?.parked?.lastError ?? null,
  parkReason: reason,
  payload: 'none',
});

export async function listParkedMessages(services: EventServices, queue: MessageQueue): Promise<ParkedMessages> {
  const found = new Map<string, ParkedMessage>();
  const scan = await scanChoice(services, { queue }, { interruption: new AbortController().signal, access: 'read' });
  let hasOthers = false;
  for await (const deadLetters of listDeadLetters(scan, { queue })) {
    for (const each of deadLetters) {
      if (each.kind !== 'outbox' || found.size >= MAX_LISTED) hasOthers = true;
      else found.set(each.identity, mostTelling(toParkedMessage(each), found.get(each.identity)));
    }
    if (hasOthers && found.size >= MAX_LISTED) break;
  }
  const isTruncated = hasOthers || scan.missed() !== undefined;
  const rows = await readConsumerRows(services, queue === 'outbox' ? [...found.keys()] : []);
  const messages = [...found.values()].map((message) => {
    const row = rows.get(message.key)?.row;
    const { attempts = 0, lastError = null } = row ?? {};
    const receivedAt = message.receivedAt === '' && row !== undefined ? toIso(row.receivedAt) : message.receivedAt;
    return {
      ...message,
      receivedAt,
      attempts,
      lastError,
      openCalls: listOpenCalls(row),
      parkReason: reasonOf(message, row),
    };
  });
  return { messages: messages.toSorted((a, b) => b.receivedAt.localeCompare(a.receivedAt)), isTruncated };
}

/** Of two payloads of a message, prefers a replay's. */
const mostTelling = (one: ParkedMessage, other: ParkedMessage | undefined): ParkedMessage =>
  other !== undefined && other.receivedAt > one.receivedAt ? other : one;

/** The console discards all messages of one reason by their IDs, so it must show the reason that the row has now. */
function reasonOf({ parkReason }: ParkedMessage, row: InboxRow | undefined): ParkedMessage['parkReason'] {
  if (row === undefined || parkReason === 'body-gone') return parkReason;
  const state = stateOf(row);
  if (isOnHold(state)) return 'operator';
  return (state === 'parked' ? row.parkedAs : undefined) ?? parkReason;
}

function toParkedMessage(deadLetter: Extract<DeadLetter, { readonly kind: 'outbox' }>): ParkedMessage {
  const { identity, name, target, reason, createdAt, message } = deadLetter;
  // If a message is not in the DLQ, only its inbox row tells when it was emitted.
  const emittedAt = isFromInbox(message) ? undefined : (createdAt ?? message.sentAt);
  return {
    key: identity,
    ...splitKey(eventOfMessage(name.id)),
    messageId: name.id,
    type: name.topic,
    target: target ?? null,
    status: 'parked',
    isHeld: isHeld(message) || undefined,
    receivedAt: emittedAt === undefined ? '' : toIso(emittedAt),
    attempts: 0,
    tags: [],
    lastError: null,
    parkReason: reason,
    payload: 'none',
  };
}

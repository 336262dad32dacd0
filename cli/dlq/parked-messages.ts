/** Outbox messages and outbound webhooks are parked in dead-letter queues of their own, apart from events. */

import { eventOfMessage } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRow } from '../../lambda/core/inbox/inbox-row.ts';
import { isOnHold, stateOf } from '../../lambda/core/inbox/row-state.ts';
import { seconds, toIso } from '../../lambda/core/time.ts';
import { oneLine } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';
import { isExpectedError } from '../base/expected-error.ts';
import type { Terminal } from '../base/ports.ts';
import { plural } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import type { MessageQueue, ParkedCounts, ParkedMessage, ParkedMessages } from '../base/views.ts';
import type { EventServices } from '../records/event-services.ts';
import { splitKey } from '../records/event-summary.ts';
import { readConsumerRows } from '../records/messages.ts';
import { describeHeld, sampleHeld } from './held-in-inbox.ts';
import { withUnqueued } from './open-dlq.ts';
import { type DeadLetter, type DlqName, isFromInbox, isHeld } from './read-dead-letter.ts';
import { scanMessages } from './scan-messages.ts';
import { listDeadLetters } from './select-messages.ts';

/** @throws UserError if a queue cannot be read. */
export async function countParked(deployment: Deployment): Promise<ParkedCounts> {
  const depthOf = async (queue: DlqName): Promise<number> => (await deployment.queue(`${queue}Dlq`)).depth();
  const [deadLetters, outbox, deliveries] = await Promise.all([
    depthOf('events'),
    depthOf('outbox'),
    deployment.hasDeliveries ? depthOf('deliveries') : 0,
  ]);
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
): readonly string[] {
  const queues = [
    ['events', deadLetters, `${plural(deadLetters, 'event')}${hasRepairs ? ' (including any repairs)' : ''}`, ''],
    ['outbox', outbox, plural(outbox, 'outbox message'), ' --queue outbox'],
    ['deliveries', deliveries, plural(deliveries, 'outbound webhook'), ' --queue deliveries'],
  ] as const;
  return queues
    .filter(([queue, count]) => count > 0 && queue !== except)
    .map(([, , counted, option]) => `Parked now: about ${counted}. See: ${suggest(`dlq list${option}`)}`);
}

/** Points from a list of one dead-letter queue to the others. */
export async function noteOtherQueues(
  services: EventServices,
  listed: DlqName,
  terminal: Pick<Terminal, 'note'>,
): Promise<void> {
  try {
    for (const line of describeParked(await countParked(services.deployment), listed)) terminal.note(line);
    if (listed !== 'outbox')
      for (const line of describeHeld(await sampleHeld(services))) terminal.note(`Held: ${line}`);
  } catch (error) {
    if (!isExpectedError(error)) throw error;
    terminal.note(`The other dead-letter queues could not be checked. ${oneLine(error)}`);
  }
}

const MAX_LISTED = 1000;

/** Short, because a console that is closed during a scan leaves the messages hidden this long. */
const HIDE = seconds(60);

/** Lists a dead-letter queue. Like `dlq list`, it hides the messages from other operators while it runs. */
export async function listParkedMessages(services: EventServices, queue: MessageQueue): Promise<ParkedMessages> {
  const dlq = await services.deployment.queue(`${queue}Dlq`);
  if (queue === 'deliveries' && (await dlq.depth()) === 0) return { messages: [], isTruncated: false };
  const found = new Map<string, ParkedMessage>();
  const options = { hide: HIDE, interruption: new AbortController().signal, onHidden: () => {} };
  const isTruncated = await scanMessages(dlq, options, async (inDlq) => {
    const scan = withUnqueued(queue, inDlq, services, { interruption: options.interruption, access: 'read' });
    let hasUnreadable = false;
    for await (const deadLetters of listDeadLetters(scan, { queue })) {
      for (const each of deadLetters) {
        if (each.kind !== 'outbox') hasUnreadable = true;
        else found.set(each.identity, mostTelling(toParkedMessage(each), found.get(each.identity)));
      }
      if (found.size >= MAX_LISTED) return true;
    }
    return hasUnreadable || scan.missed() !== undefined;
  });
  const rows = await readConsumerRows(services, queue === 'outbox' ? [...found.keys()] : []);
  const messages = [...found.values()].map((message) => {
    const row = rows.get(message.key)?.row;
    const { attempts = 0, lastError = null } = row ?? {};
    const receivedAt = message.receivedAt === '' && row !== undefined ? toIso(row.receivedAt) : message.receivedAt;
    return { ...message, receivedAt, attempts, lastError, parkReason: reasonOf(message, row) };
  });
  return { messages: messages.toSorted((a, b) => b.receivedAt.localeCompare(a.receivedAt)), isTruncated };
}

/** Of two dead letters of a message, prefers a replay's, and then the one that is certainly not a second copy. */
function mostTelling(one: ParkedMessage, other: ParkedMessage | undefined): ParkedMessage {
  if (other === undefined) return one;
  if (one.receivedAt !== other.receivedAt) return one.receivedAt > other.receivedAt ? one : other;
  return one.parkReason === 'permanent' ? other : one;
}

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

import { eventOfMessage, inboxEventId, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { forTenant, tenantOfKey } from '../../lambda/core/inbox/tenant-keys.ts';
import { unavailable } from '../base/expected-error.ts';
import type { Terminal } from '../base/ports.ts';
import { plural, printable, shellWord } from '../base/printable.ts';
import { matchesSource, type SourceFilter, sourceFlags, splitSourceFilter } from '../base/source-filter.ts';
import { suggest } from '../base/suggest.ts';
import { type EventServices, requireHistory } from '../records/event-services.ts';
import { splitKey, summaryOf } from '../records/event-summary.ts';
import { isOwnSource } from '../records/find-event.ts';
import { withConsumerStatus } from '../records/messages.ts';
import { resolveTag } from '../records/resolve-tag.ts';
import { searchHistory } from '../records/search-history.ts';
import { describeOtherReader, findMatchingMessages, findMessagesBeside } from '../records/unfinished-messages.ts';
import { noteOtherQueues } from './parked-messages.ts';
import { type DlqChoice, requireKnownChoice } from './select-messages.ts';

/**
 * Explains a selection without dead letters, and then points to what it may have meant.
 *
 * @throws UserError if an ID was given, or if the source or park reason is unknown.
 */
export async function explainEmptySelection(
  services: EventServices,
  choice: DlqChoice,
  terminal: Pick<Terminal, 'note'>,
): Promise<void> {
  if (choice.id !== undefined) await pointToWaiting(services, choice, terminal);
  const leftOut = choice.id === undefined ? ((await describeTagged(services, choice).catch(unavailable)) ?? []) : [];
  requireKnownChoice(services.deployment, choice);
  // The filters did match the messages that were left out.
  if (leftOut.length === 0) choice.seen?.explain(terminal);
  for (const line of leftOut) terminal.note(line);
  await pointToWaiting(services, choice, terminal);
}

/**
 * Suggests `events retry` and `events park` for selected events that are still being retried. For an ID, it also points
 * to the event's parked messages, or else to the other dead-letter queues.
 */
export async function pointToWaiting(
  services: EventServices,
  choice: DlqChoice,
  terminal: Pick<Terminal, 'note'>,
): Promise<void> {
  const hint = (choice.queue ?? 'events') === 'events' ? await hintFor(services, choice).catch(unavailable) : undefined;
  if (hint !== undefined) terminal.note(services.history === undefined ? `${hint} Both need event history.` : hint);
  if (choice.id === undefined) return;
  const hasParked = await pointToMessages(services, choice, terminal);
  if (!hasParked && hint === undefined && choice.queue !== undefined)
    await noteOtherQueues(services, choice.queue, terminal);
}

/** Describes the unfinished messages of the events that have the tag. */
async function describeTagged(
  services: EventServices,
  { tag: given, queue, ...filter }: DlqChoice,
): Promise<readonly string[]> {
  if (given === undefined || (await describeOtherReader(services)) !== undefined) return [];
  const tag = await resolveTag(requireHistory(services).history, given);
  const { tenant } = splitSourceFilter(filter);
  const tagged = await findMatchingMessages(services, { tag }, 'attempted');
  const messages = tagged.filter(({ id }) => matchesSource(id, { tenant }));
  const parked = messages.filter(({ status }) => status === 'parked').length;
  const waiting = plural(messages.length - parked, 'waiting outbox message');
  const park = suggest(`events park --messages --tag ${shellWord(tag)}${sourceFlags({ tenant })}`);
  return [
    parked > 0 &&
      queue !== undefined &&
      queue !== 'outbox' &&
      `Left out: ${plural(parked, 'parked outbox message')}. To select messages, add --queue outbox.`,
    parked < messages.length && printable(`Left out: ${waiting}. To move messages to the DLQ, run: ${park}`),
  ].filter((line) => line !== false);
}

/** @returns whether the event has parked messages. */
async function pointToMessages(
  services: EventServices,
  { id = '', queue, ...filter }: DlqChoice,
  terminal: Pick<Terminal, 'note'>,
): Promise<boolean> {
  const { deployment, inbox } = services;
  if ((queue ?? 'outbox') === 'outbox') await pointToPark(services, id, terminal);
  const keys = (queue ?? 'events') === 'events' ? keysOf(deployment, filter, id) : [];
  const parked = await Promise.all(keys.map((key) => inbox.read(key)))
    .then((rows) => rows.flatMap((row) => (row === undefined ? [] : summaryOf({ record: undefined, inbox: row }))))
    .then((events) => withConsumerStatus(services, events))
    .then((events) => events.flatMap(({ messages = [] }) => messages.filter(({ status }) => status === 'parked')))
    .catch((error: unknown) => unavailable(error) ?? []);
  for (const { id: messageId, topic } of parked) {
    const command = suggest('dlq show --queue outbox', messageId);
    terminal.note(printable(`The event's message ${topic} is parked. See: ${command}`));
  }
  return parked.length > 0;
}

/** A message reaches the DLQ only when it is parked, so the discard of a waiting one finds nothing. */
async function pointToPark(services: EventServices, id: string, terminal: Pick<Terminal, 'note'>): Promise<void> {
  const event = eventOfMessage(id);
  if (!event.includes('#')) return;
  const messages = await describeOtherReader(services)
    .then((other) => (other === undefined ? findMessagesBeside(services, [id]) : []))
    .catch((error: unknown) => unavailable(error) ?? []);
  if (!messages.some((message) => message.id === id && message.status !== 'parked')) return;
  const { source, eventId } = splitKey(event);
  const park = suggest('events park --messages', source, eventId);
  terminal.note(
    printable(`This message is still waiting. To move its event's messages to the DLQ, first run: ${park}`),
  );
}

/** The inbox keys that `id` can mean in the selected sources. It may already start with a source, and with a tenant. */
function keysOf({ sourceNames }: EventServices['deployment'], filter: SourceFilter, id: string): readonly string[] {
  const { source, tenant } = splitSourceFilter(filter);
  return (source === undefined ? sourceNames : [source]).map((name) => {
    const isKey = id.includes('#') && matchesSource(id, { source: name });
    const qualified = forTenant(name, tenant ?? (isKey ? tenantOfKey(id) : undefined));
    return inboxKey(qualified, inboxEventId(isKey ? splitKey(id).eventId : id));
  });
}

async function hintFor(
  services: EventServices,
  { id, source, tenant, tag: given }: DlqChoice,
): Promise<string | undefined> {
  const { deployment, inbox } = services;
  const advice = (options: string, ...name: readonly string[]): string =>
    `Use \`${suggest(`events retry${options}`, ...name)}\` for an attempt now, or \`${suggest(`events park${options}`, ...name)}\` to stop the retries.`;
  const forMany = (flags: string): string => `Events that are waiting for a retry are not in the DLQ. ${advice(flags)}`;
  if (id === undefined && given !== undefined) {
    const withHistory = requireHistory(services);
    const tag = await resolveTag(withHistory.history, given);
    const filter = { ...splitSourceFilter({ source, tenant }), tag, status: 'failed' } as const;
    for await (const { events } of searchHistory(withHistory, filter))
      if (events.length > 0) return printable(forMany(` --tag ${shellWord(tag)}${sourceFlags({ source, tenant })}`));
    return undefined;
  }
  if (id === undefined) {
    const isSelected = (key: string): boolean =>
      (source !== undefined || !isOwnSource(splitKey(key).source)) && matchesSource(key, { source, tenant });
    for await (const keys of inbox.attentionPages('failed')) {
      if (keys.some(isSelected)) return forMany(sourceFlags({ source, tenant }) || ' --all');
    }
    return undefined;
  }
  for (const key of keysOf(deployment, { source, tenant }, id)) {
    const row = (await inbox.read(key))?.row;
    if (row?.status === 'failed')
      return `This event is waiting for a retry, so it is not in the DLQ. ${advice('', row.source, row.eventId)}`;
  }
  return undefined;
}

/** Tells an operator what is still unfinished, so that stopping or erasing a customer does not look complete. */
import { eventOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import type { Terminal } from '../../base/ports.ts';
import { plural, printable, shellWord } from '../../base/printable.ts';
import { type SourceFilter, sourceFlags } from '../../base/source-filter.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type EventStatus, type KnownEvent, type splitKey, summaryOf } from '../../records/event-summary.ts';
import { countOf, nameOf } from '../../records/report.ts';
import { findMessagesOf, shownStatusOfMessage } from '../../records/unfinished-messages.ts';
import { preview } from '../../toolkit/bulk.ts';
import { findPossiblyBackfilled } from '../backfill/backfill.ts';
import { readForNote } from '../waiting/select-messages.ts';
import type { Selection } from './find-unfinished.ts';

export const UNFINISHED: readonly EventStatus[] = ['queued', 'claimed', 'failed', 'parked'];

/**
 * Names the unfinished events and messages of an erasure. It shows no error, which could quote erased data.
 *
 * @returns the keys of the events that are unfinished, or have an unfinished message.
 */
export async function noteUnfinished(
  services: HistoryServices,
  events: readonly KnownEvent[],
  { whole, scanned }: Pick<Selection, 'whole' | 'scanned'>,
  terminal: Terminal,
): Promise<ReadonlySet<string>> {
  const line = (status: string, name: string): string => printable(`  ${status.padEnd(8)}  ${name}`);
  const unapplied = events.map(summaryOf).filter(({ status }) => UNFINISHED.includes(status));
  if (unapplied.length > 0) {
    terminal.note(`Unfinished: ${countOf(unapplied.length)}. Their queue messages and dead letters are not erased.`);
    preview(terminal, unapplied, (event) => line(event.status, nameOf(event)));
  }
  const backfilled = (await findPossiblyBackfilled(services, events)).map(summaryOf);
  if (backfilled.length > 0) {
    terminal.note(
      `Possibly queued by a backfill: ${countOf(backfilled.length)}. If you have run one, let it finish first, because erasing does not stop it.`,
    );
    preview(terminal, backfilled, (event) => line(event.status, nameOf(event)));
  }
  const cleared = events.map(summaryOf).filter(({ status }) => status === 'cleared');
  if (cleared.length > 0) {
    terminal.note(`Cleared: ${countOf(cleared.length)}. A cleared event is applied if it is delivered again.`);
    preview(terminal, cleared, (event) => line(event.status, nameOf(event)));
  }

  const messages = await readForNote(services, () => findMessagesOf(services, events, whole, scanned), terminal);
  if (messages.length > 0)
    terminal.note(`Unfinished: ${plural(messages.length, 'outbox message')}. Erasing does not stop a message.`);
  preview(terminal, messages, (each) => line(shownStatusOfMessage(each), `${shellWord(each.id)} (${each.topic})`));
  return new Set([...unapplied.map(({ key }) => key), ...messages.map(({ id }) => eventOfMessage(id))]);
}

/**
 * Ends an erasure that has left something unfinished. Tags and payloads are gone, so it names the tenant or the IDs.
 *
 * @param events The unfinished events that `--complete` would have discarded, and so none of another customer.
 */
export function suggestComplete(
  events: readonly KnownEvent[],
  whole: SourceFilter | undefined,
  reason: string,
  terminal: Terminal,
): void {
  const command = `events erase --complete --reason ${shellWord(reason)}`;
  const commands =
    whole === undefined ? forEachSource(command, events.map(summaryOf)) : [suggest(`${command}${sourceFlags(whole)}`)];
  if (commands.length > 0) terminal.note('Warning: erasing has stopped nothing. To discard what is unfinished, run:');
  for (const each of commands) terminal.note(printable(`  ${each}`));
}

/** Leaves room for the rest of a command within the shortest limit of a shell: 8,191 characters in cmd.exe. */
const MAX_ID_BYTES = 7000;

/** Splits IDs into groups that each fit in one command line. */
function splitIds(ids: readonly string[]): readonly (readonly string[])[] {
  const groups: string[][] = [];
  let room = 0;
  for (const id of new Set(ids)) {
    const bytes = Buffer.byteLength(shellWord(id)) + 1;
    if (bytes > room) {
      groups.push([]);
      room = MAX_ID_BYTES;
    }
    groups.at(-1)?.push(id);
    room -= bytes;
  }
  return groups;
}

/** The commands for each source, with the IDs of its events. */
const forEachSource = (command: string, events: readonly ReturnType<typeof splitKey>[]): readonly string[] =>
  [...Map.groupBy(events, ({ source }) => source)].flatMap(([source, ofSource]) =>
    splitIds(ofSource.map(({ eventId }) => eventId)).map((ids) => suggest(command, source, ...ids)),
  );

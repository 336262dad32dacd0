import { inboxEventId, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { Terminal } from '../context.ts';
import type { EventServices } from '../events/event-services.ts';
import { splitKey } from '../events/event-summary.ts';
import { nameOf } from '../events/report.ts';
import { isExpectedError } from '../expected-error.ts';
import { isOwnSource } from '../inbox/find-event.ts';
import type { DlqChoice } from './select-messages.ts';

/**
 * When no dead letter matched the selection, suggests `events retry` and `events park` for events that are still being
 * retried.
 */
export async function pointToWaiting(
  services: EventServices,
  choice: DlqChoice,
  terminal: Pick<Terminal, 'note'>,
): Promise<void> {
  if (choice.queue !== 'events') return;
  const hint = await hintFor(services, choice).catch((error: unknown) => {
    // The hint is optional, so an error while building it must not fail the command.
    if (isExpectedError(error)) return undefined;
    throw error;
  });
  if (hint !== undefined) terminal.note(services.history === undefined ? `${hint} Both need event history.` : hint);
}

async function hintFor({ deployment, inbox }: EventServices, { id, source }: DlqChoice): Promise<string | undefined> {
  const advice = (selection: string): string =>
    `Use \`oncehook events retry ${selection}\` for an attempt now, or \`oncehook events park ${selection}\` to stop the retries.`;
  if (id === undefined) {
    const matchesSource = (key: string): boolean =>
      source === undefined ? !isOwnSource(splitKey(key).source) : splitKey(key).source === source;
    for await (const keys of inbox.attentionPages('failed')) {
      if (keys.some(matchesSource))
        return `Events that are waiting for a retry are not in the DLQ. ${advice(source === undefined ? '--all' : `--source ${source}`)}`;
    }
    return undefined;
  }
  for (const name of source === undefined ? deployment.sourceNames : [source]) {
    const eventId = id.startsWith(inboxKey(name, '')) ? splitKey(id).eventId : id;
    const row = (await inbox.read(inboxKey(name, inboxEventId(eventId))))?.row;
    if (row?.status === 'failed')
      return `This event is waiting for a retry, so it is not in the DLQ. ${advice(nameOf(row))}`;
  }
  return undefined;
}

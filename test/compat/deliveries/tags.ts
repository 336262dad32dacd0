/** Finds the IDs and default tags that a release gives to the events of the recorded deliveries. */
import type { tagsOf } from '../../../lambda/extensions/history/tags.ts';
import type * as Oncehook from '../../../lambda/oncehook.ts';
import { anEvent } from '../../support/events.ts';
import type { createReceiver } from '../../support/receiver.ts';
import { linesOf } from '../../support/releases/fixtures.ts';
import { definitionOf, presetOf, type Recording } from './recording.ts';

/** The code of a release. */
export interface Code {
  readonly api: typeof Oncehook;
  readonly createReceiver: typeof createReceiver;
  readonly tagsOf: typeof tagsOf;
}

/** One line of `fixtures/tags.jsonl`. */
export interface TaggedDelivery {
  /** The shape of `fixtures/event-ids/` that has the request. */
  readonly from: string;
  readonly name: string;
  readonly events: readonly { readonly id: string; readonly tags: readonly string[] }[];
}

export const readTags = (): TaggedDelivery[] => linesOf('tags.jsonl').map((line) => JSON.parse(line));

/** Sends a recorded request to an empty receiver, and returns the events that its handler gets. */
export async function taggedEventsOf(code: Code, recording: Recording): Promise<TaggedDelivery['events']> {
  const { api } = code;
  const handled: Oncehook.WebhookEvent[] = [];
  const handle: Oncehook.Handler = async (event) => void handled.push(event);
  const definition = definitionOf(presetOf(api, recording), recording);
  const sources = api.defineSources({ s: { ...definition, on: { '*': handle, revocation: handle } } });
  const { secret, document = { kind: 'absent' }, request } = recording;
  const receiver = await code.createReceiver(sources, { s: [secret] }, 1_000_000, async () => document);

  await receiver.send('s', request);
  await receiver.workAll();

  return [...sources.values()].flatMap((source) =>
    handled.map(({ id, body, headers }) => ({
      id,
      tags: code.tagsOf(source, { ...anEvent(), body, headers }, console),
    })),
  );
}

/** An erasure or a search by tag must find an event whichever release received it. `record-tags.ts` has the recorder. */
import { assert, expect, it } from 'vitest';
import { tagsOf } from '../../../lambda/extensions/history/tags.ts';
import * as api from '../../../lambda/oncehook.ts';
import { createReceiver } from '../../support/receiver.ts';
import { readDeliveries } from './recording.ts';
import { readTags, taggedEventsOf } from './tags.ts';

const recordings = readDeliveries();

it.each(readTags())('keeps the event IDs and tags of $name from $from', async ({ from, name, events }) => {
  const recording = recordings.get(from)?.find((one) => one.name === name);
  assert(recording !== undefined && events.length > 0);

  const current = await taggedEventsOf({ api, createReceiver, tagsOf }, recording);

  // Postmark's IDs no longer show the recipient. `deliveries.slow.test.ts` checks that the recorded ones are recognized.
  const idOf = (id: string) =>
    recording.preset === 'postmark' ? expect.stringContaining(id.split('|', 2).join('|')) : id;
  expect(current).toEqual(events.map(({ id, tags }) => ({ id: idOf(id), tags: expect.arrayContaining([...tags]) })));
});

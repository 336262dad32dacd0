/** An erasure or a search by tag must find an event whichever release received it. `record-tags.ts` has the recorder. */
import { assert, expect, it } from 'vitest';
import { tagsOf } from '../../../lambda/extensions/history/tags.ts';
import * as api from '../../../lambda/oncehook.ts';
import { createReceiver } from '../../support/receiver.ts';
import { NEVER_DUPLICATES } from './cases.ts';
import { readDeliveries } from './recording.ts';
import { readTags, taggedEventsOf } from './tags.ts';

const recordings = readDeliveries();

it.each(readTags())('keeps the event IDs and tags of $name from $from', async ({ from, name, events }) => {
  const recording = recordings.get(from)?.find((one) => one.name === name);
  assert(recording !== undefined && events.length > 0);

  const current = await taggedEventsOf({ api, createReceiver, tagsOf }, recording);

  // `deliveries.slow.test.ts` checks that the rows and messages with the recorded IDs still work.
  const idOf = (id: string) => {
    // Postmark's IDs do not show the recipient.
    if (recording.preset === 'postmark') return expect.stringContaining(id.split('|', 2).join('|'));
    // These IDs name one request, so no later delivery is compared with them. They end in a hash of the request's ID.
    return NEVER_DUPLICATES.includes(name) ? expect.stringMatching(`^${RegExp.escape(id)}(_[0-9a-f]{8})?$`) : id;
  };
  expect(current).toEqual(events.map(({ id, tags }) => ({ id: idOf(id), tags: expect.arrayContaining([...tags]) })));
});

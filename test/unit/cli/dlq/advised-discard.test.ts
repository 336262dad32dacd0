/** `dlq list` advises the discard of all copies of an event only if it has proven that each one was applied. */
import { expect, it } from 'vitest';
import type { Envelope } from '../../../../lambda/core/queue/envelope.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { DEAD_LETTERS } from '../../../support/receiver.ts';

const DISCARD_OF_ALL_COPIES = /dlq discard --queue events --ids/;

/** An event that was parked, and then applied by a resend. Its dead letter gets these changes. */
async function aSpare(changes: Partial<Envelope> = {}, id = 'e1') {
  const h = await createTestSystem({ isOff: true });
  await h.deliver(id, 'broken');
  h.deploy('broken');
  await h.deliver(id, 'broken');
  const { id: messageId, body } = h.queues.messages(DEAD_LETTERS)[0] ?? expect.fail();
  h.queues.delete(DEAD_LETTERS, messageId);
  h.queues.put(DEAD_LETTERS, encodeEnvelope({ ...decodeEnvelope(body), ...changes }));
  return h;
}

it('advises the discard of a copy that has the applied body', async () => {
  const h = await aSpare();

  expect((await h.run('dlq list')).notes).toMatch(DISCARD_OF_ALL_COPIES);
});

it('quotes the ID, so that a shell reads it as one word', async () => {
  const h = await aSpare({}, 'e1|other');

  expect((await h.run('dlq list')).notes).toContain("--ids 'shop#e1|other' ");
});

it.each<[string, Partial<Envelope>, string]>([
  ['whose body is in S3', { body: { kind: 'stored', bucket: 'bodies', key: 'a' } }, '--output'],
  ['that is a whole batch', { itemIndex: 'all' }, 'dlq redrive --id'],
])('advises another command for a copy %s', async (_case, changes, command) => {
  const h = await aSpare(changes);

  const { notes } = await h.run('dlq list');

  expect(notes).toMatch(new RegExp(`is already processed.*${command}`));
  expect(notes).not.toMatch(DISCARD_OF_ALL_COPIES);
});

it("advises nothing if the processed row belongs to the copy's earlier ID", async () => {
  const h = await aSpare({ eventId: 'e2', earlierIds: [{ eventId: 'e1', idRule: 1, onOtherBody: 'ambiguous' }] });

  const { printed, notes } = await h.run('dlq list');

  expect(printed.at(-1)).toContain('shop e2');
  expect(notes).not.toMatch(/is already|dlq discard/);
});

it('advises no discard after a scan that missed a message, which may have another body', async () => {
  const h = await aSpare();
  const { queue } = h.deployment;
  h.deployment.queue = async (name) => ({ ...(await queue(name)), depth: async () => 2 });

  const { notes } = await h.run('dlq list');

  expect(notes).toContain('1 message in the DLQ was not read');
  expect(notes).not.toMatch(DISCARD_OF_ALL_COPIES);
});

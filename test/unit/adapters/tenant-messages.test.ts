import { describe, expect, it } from 'vitest';
import { createEventMessages } from '../../../lambda/adapters/sqs/event-message.ts';
import { createOutboxQueue } from '../../../lambda/adapters/sqs/outbox-queue.ts';
import type { BatchMessage } from '../../../lambda/adapters/sqs/send-batch.ts';
import type { PendingMessage } from '../../../lambda/core/outbox/outbox-row.ts';
import { toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { createDeliveriesQueue } from '../../../lambda/extensions/outbound-webhooks/adapters/deliveries-queue.ts';
import { anEvent } from '../../support/events.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';

const aMessage = (id: string, group: string | undefined): PendingMessage & { readonly target: string } => ({
  id,
  group,
  topic: 'mail',
  payload: '{}',
  target: 'billing',
  createdAt: epochMs(0),
  dueAt: epochMs(0),
  state: 'new',
  attempts: 0,
});

const FIFO = { url: 'https://queue.example/a.fifo', isFifo: true };

async function sentBy(
  create: typeof createOutboxQueue | typeof createDeliveriesQueue,
  ...messages: readonly ReturnType<typeof aMessage>[]
): Promise<readonly BatchMessage[]> {
  const sent: BatchMessage[] = [];
  const send = async ({ input }: { readonly input: { readonly Entries: readonly BatchMessage[] } }) => {
    sent.push(...input.Entries);
    return {};
  };
  await create({ send } as never, FIFO).send(messages);
  return sent;
}

describe.each([
  ['outbox', createOutboxQueue],
  ['deliveries', createDeliveriesQueue],
])('in the FIFO %s queue', (_, create) => {
  it("a group joins one tenant's messages across sources, and nobody else's", async () => {
    const ids = ['shop/acme#1#1', 'market/acme#2#1', 'shop/bolt#1#1', 'plain#1#1'];

    const sent = await sentBy(create, ...ids.map((id) => aMessage(id, 'o7')));

    const groups = sent.map(({ MessageGroupId }) => MessageGroupId);
    expect(groups.map((group) => groups.indexOf(group))).toEqual([0, 0, 2, 3]);
    expect(sent.map(({ MessageAttributes }) => MessageAttributes?.['group']?.StringValue)).toEqual(ids.map(() => 'o7'));
  });

  it("a source without tenants cannot choose a tenant's group, because its groups have another form", async () => {
    const longest = `shop/${'t'.repeat(100)}#1#1`;

    const sent = await sentBy(
      create,
      aMessage(longest, 'o7'),
      aMessage(longest, undefined),
      aMessage('plain#1#1', 'o7'),
    );

    const tenants = expect.stringMatching(/^oncehook:tenant:[0-9a-f]{64}$/);
    const plain = expect.stringMatching(/^[0-9a-f]{64}$/);
    expect(sent.map(({ MessageGroupId }) => MessageGroupId)).toEqual([tenants, tenants, plain]);
  });
});

it("only a tenant's outbox message has the attribute tenant", async () => {
  const sent = await sentBy(createOutboxQueue, aMessage('shop/acme#1#1', 'a'), aMessage('plain#shop/acme#1', 'b'));

  expect(sent.map(({ MessageAttributes }) => MessageAttributes?.['tenant']?.StringValue)).toEqual(['acme', undefined]);
});

it.each([
  ['event ID', 'shop/bolt#\u0000#1', undefined],
  ['group', 'shop/bolt#1#1', '\uffff'],
])("a message whose %s SQS rejects shares no request with other tenants' messages", (_, id, group) => {
  const queue = createOutboxQueue({} as never, { url: 'https://queue.example/a', isFifo: false });
  const valid = (n: number) => aMessage(`shop/acme#é😀\t${n}#1`, undefined);

  const batches = queue.toBatches([valid(1), valid(2), aMessage(id, group), valid(3)]);

  expect(batches.map(({ length }) => length)).toEqual([2, 1, 1]);
});

it.each([
  ['shop/..', 'shop/tenant-..'],
  ['shop', 'shop'],
])('a large body of %s is stored under %s, which is no relative path', async (source, prefix) => {
  const { bodies, stored } = createMemoryBodies();

  await createEventMessages(bodies)(toEnvelope(anEvent({ source, rawBody: Buffer.alloc(1024 * 1024) })));

  expect([...stored.keys()].map((key) => key.slice(0, -65))).toEqual([prefix]);
});

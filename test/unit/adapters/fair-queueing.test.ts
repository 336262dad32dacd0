import type { SendMessageBatchCommand } from '@aws-sdk/client-sqs';
import { expect, it } from 'vitest';
import { toOutgoing } from '../../../cli/dlq/send-dead-letter.ts';
import { createOutboxQueue } from '../../../lambda/adapters/sqs/outbox-queue.ts';
import { createDeliveriesQueue } from '../../../lambda/extensions/outbound-webhooks/adapters/deliveries-queue.ts';
import { readDeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { T0 } from '../../support/manual-clock.ts';
import { aMessage } from '../extensions/outbound-webhooks/a-deliverer.ts';

const STANDARD = { url: 'queue', isFifo: false };
const MESSAGE = { id: 'shop#e1#1', topic: 'receipt.requested', group: 'acct-1', payload: '{}', createdAt: T0 };

function recordGroups() {
  const groups: unknown[] = [];
  const send = async ({ input: { Entries = [] } }: SendMessageBatchCommand) => {
    groups.push(...Entries.map((entry) => entry.MessageGroupId));
    return { Successful: Entries };
  };
  return { groups, client: { send } };
}

it('groups outbound webhooks by target', async () => {
  const { groups, client } = recordGroups();

  await createDeliveriesQueue(client, STANDARD).send(['billing', 'crm'].map((target) => ({ ...MESSAGE, target })));

  expect(groups).toEqual(['billing', 'crm']);
});

it('groups outbox messages by topic, and hashes a topic that SQS would reject', async () => {
  const { groups, client } = recordGroups();
  const topics = ['receipt.requested', 'x'.repeat(128), 'x'.repeat(129), 'a b', 'reçu'];

  await createOutboxQueue(client, STANDARD).send(
    topics.map((topic) => ({ ...MESSAGE, topic, attempts: 0, dueAt: T0, state: 'new' })),
  );

  const hash = expect.stringMatching(/^[0-9a-f]{64}$/);
  expect(groups).toEqual([topics[0], topics[1], hash, hash, hash]);
  expect(new Set(groups).size).toBe(5);
});

it.each([
  ['outbox', {}, 'receipt.requested'],
  ['deliveries', { target: 'billing' }, 'billing'],
] as const)('keeps the fair-queue group of a message that is redriven to the %s queue', (queue, attributes, tenant) => {
  const letter = readDeadLetter(queue, aMessage(attributes));

  expect(letter.kind !== 'unreadable' && toOutgoing(letter, [])).toMatchObject({ group: tenant, fifo: undefined });
});

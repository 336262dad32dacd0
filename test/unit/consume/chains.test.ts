/** A consumer's own messages: their IDs, their limits and their names. */
import { describe, expect, it } from 'vitest';
import { consumerKey, eventOfMessage, numberOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import { emittedBy, emittedId } from '../../../lambda/core/outbox/chain.ts';
import { type MessageHandler, onceConsumer } from '../../../lambda/oncehook.ts';
import { attemptMessage } from '../../../lambda/testing.ts';
import { textOf } from '../../support/docs/pages.ts';
import { aMailer } from '../../support/history/a-mailer.ts';

const CHILD_IDS: { parent: string; topic: string; number: number; child: string; event: string }[] = JSON.parse(
  textOf('test/golden/messages/child-ids.json'),
);

it.each(CHILD_IDS)('child $number of $parent is $child', ({ parent, topic, number, child, event }) => {
  const id = emittedId({ key: consumerKey(parent), source: 'outbox:', eventId: parent, types: [topic] }, number);

  expect([id, eventOfMessage(id), numberOfMessage(id)]).toEqual([child, event, number]);
});

/** Each event emits `receipt`. */
async function aChain(handle: MessageHandler, options: Parameters<typeof onceConsumer>[1] = {}) {
  const runs: { id: string; topic: string }[] = [];
  const consumer = onceConsumer((message, work) => {
    runs.push({ id: message.id, topic: message.topic });
    return handle(message, work);
  }, options);
  const m = await aMailer({ consumer });
  return {
    ...m,
    runs,
    start: (id = 'e1') => m.pay(id).then(() => m.pass(12)),
    parked: async () => JSON.stringify(await m.json('dlq list --queue outbox')),
  };
}

it.each([
  ['short', 'e1'],
  ['hashed', 'e'.repeat(256)],
])("the row of a message whose ID is %s lists its children, which name the message's event", async (_case, eventId) => {
  const c = await aChain(async ({ topic }, work) => {
    if (topic === 'receipt') for (const child of ['mail', 'mail', 'text']) work.emit(child, {});
  });

  await c.start(eventId);

  const [parent = expect.fail(), ...children] = c.runs;
  const { row } = (await (await c.deployment.inbox()).read(consumerKey(parent.id))) ?? expect.fail();
  expect(emittedBy(row)).toEqual(children.toSorted((a, b) => a.id.localeCompare(b.id)));
  expect(children.map(({ id }) => eventOfMessage(id))).toEqual(Array(3).fill(`ledger#${eventId}`));
});

it('a child is sent only by the attempt that commits', async () => {
  const c = await aChain(async ({ topic }, work) => {
    if (topic !== 'receipt') return;
    work.emit('mail', {});
    if (work.attempt === 1) throw new Error('503');
  });

  await c.start();

  expect(c.runs.map(({ topic }) => topic)).toEqual(['receipt', 'receipt', 'mail']);
});

it("a child has its parent's tenant, but not its group", async () => {
  const seen: unknown[] = [];
  const c = await aChain(async ({ topic, tenant, group }, work) => {
    seen.push([tenant, group]);
    if (topic === 'receipt') work.emit('mail', {});
  });
  c.queues.put(c.urls.outbox, '{}', { id: 'shop/acme#1001#1', topic: 'receipt', group: 'ann' });

  await c.pass(2);

  expect(seen).toEqual([
    ['acme', 'ann'],
    ['acme', undefined],
  ]);
});

it("an event's replay sends no message of its chain again", async () => {
  const c = await aChain(async ({ topic }, work) => (topic === 'receipt' ? work.emit('mail', {}) : undefined));
  await c.start();

  expect((await c.run('events replay ledger e1 --reason wrong --yes')).code).toBe(0);
  await c.pass(3);

  expect(c.runs.map(({ topic }) => topic)).toEqual(['receipt', 'mail']);
});

describe('a loop', () => {
  it('parks the message that closes it, even if the error is caught and rejected-work is ignored', async () => {
    const c = await aChain(
      async ({ topic }, work) => {
        try {
          work.emit(topic === 'receipt' ? 'mail' : 'receipt', {});
        } catch {}
      },
      { ignoreWarnings: ['rejected-work'] },
    );

    await c.start();

    expect(c.runs.map(({ topic }) => topic)).toEqual(['receipt', 'mail']);
    expect(await c.parked()).toMatch(/permanent.*ChainLoop.*work.emit receipt: this chain.*outside work"/);
  });

  it.each([
    [10, '^\\[\\]$'],
    [11, 'ChainLoop.*at most 10 messages'],
  ])('of computed topics that wants %i messages runs ten', async (wanted, parked) => {
    const c = await aChain(async (_message, work) => {
      if (c.runs.length < wanted) work.emit(`page-${c.runs.length}`, {});
    });

    await c.start();

    expect([c.runs.length, await c.parked()]).toEqual([10, expect.stringMatching(parked)]);
  });

  it('is not found in two branches that end in one topic', async () => {
    const next: Record<string, string[]> = { receipt: ['ship', 'bill'], ship: ['mail'], bill: ['mail'] };
    const c = await aChain(async ({ topic }, work) => {
      for (const child of next[topic] ?? []) work.emit(child, {});
    });

    await c.start();

    expect([new Set(c.runs.map(({ id }) => id)).size, await c.parked()]).toEqual([5, '[]']);
  });

  it.each([undefined, 'm1', 'e'.repeat(300)])('is found by attemptMessage, whatever its ID', async (id) => {
    const consumer = onceConsumer(async (_message, work) => work.emit('mail', { to: 'ann' }));
    const sample = { payload: {}, ...(id && { id }) };

    expect(await attemptMessage(consumer, { ...sample, topic: 'ship' })).toMatchObject({
      messages: [{ topic: 'mail', payload: { to: 'ann' } }],
    });
    expect(await attemptMessage(consumer, { ...sample, topic: 'mail' })).toMatchObject({
      outcome: 'permanent',
      error: { name: 'ChainLoop' },
    });
  });
});

describe('alsoOnce in a chain', () => {
  const NEXT: Record<string, string> = { receipt: 'label', label: 'mail' };

  it.each([
    ['the same facts', 'e1', () => ({ n: 1 })],
    ['other facts', 'e1', (topic: string) => ({ topic })],
    ['a hashed ID', 'e'.repeat(256), () => undefined],
  ])("parks a grandchild that has the first message's name, and %s", async (_case, eventId, factsOf) => {
    const c = await aChain(async ({ topic }, work) => {
      if (topic !== 'label') work.alsoOnce('order:1', factsOf(topic));
      await work.step('call', async () => {});
      if (NEXT[topic] !== undefined) work.emit(NEXT[topic], {});
    });

    await c.start(eventId);

    expect(await c.parked()).toMatch(/permanent.*NameOfChain/);
  });

  it("skips a child whose name another chain's child has", async () => {
    const mails: string[] = [];
    const c = await aChain(async ({ id, topic }, work) => {
      if (topic === 'receipt') return work.emit('mail', {});
      work.alsoOnce('mail:1');
      await work.step('send', async () => mails.push(id));
    });

    await c.start('e1');
    await c.start('e2');

    expect([mails.length, await c.parked()]).toEqual([1, '[]']);
  });
});

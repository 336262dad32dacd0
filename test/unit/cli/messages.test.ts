import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { createApp } from '../../../cli/console/server/app.ts';
import { OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { type Handler, Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../support/cli/a-deployment.ts';
import { TABLES } from '../../support/config.ts';
import { anEvent } from '../../support/events.ts';

const ID = 'bazaar#evt_1#1';

/** A deployment without history, in which `evt_1` has emitted a receipt. */
async function aReceipt(options: { hasDeliveries?: boolean } = {}) {
  const d = await anOperatorOfADeployment(options);
  await d.protocol.process(anEvent(), async (_event, work) => work.emit('receipt', { to: 'cus_7' }));
  const attributes = { id: ID, topic: 'receipt', createdAt: toIso(d.clock.now()) };
  const connect = async () => ({ deployment: d.deployment, monitoring: undefined as never });
  const app = createApp({ name: '', connect, canWrite: true, operator: '', clock: d.clock, emulator: undefined }, 't');
  async function run(line: string) {
    const operator = d.operate();
    const code = await operator.run(...line.split(' '));
    return { code, printed: operator.printed.join('\n'), notes: operator.noted.join('\n') };
  }
  const dispatch = () =>
    d.stage.client.send(new DeleteItemCommand({ TableName: TABLES.outbox, Key: { id: { S: ID } } }));
  return {
    ...d,
    run,
    dispatch,
    async consume(consumer: Handler<never>) {
      await dispatch();
      await d.protocol.process(anEvent({ source: OUTBOX_SOURCE, eventId: ID, types: ['receipt'] }), consumer, {
        park: async (reason) => void d.queues.outboxDlq.put('{}', { ...attributes, reason }),
      });
    },
    failDelivery: (target: string) => d.queues.deliveriesDlq.put('{}', { ...attributes, target }),
    async api(path: string, body?: object) {
      const headers = { host: 'localhost', origin: 'http://localhost' };
      const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
      return (await app.request(`/t/api/${path}`, init)).json();
    },
  };
}

const bounce = () => Promise.reject(new Permanent('the mailbox is full'));

it("events show still prints the event for an operator who may not read its messages' table", async () => {
  const { deployment, run } = await aReceipt();
  Object.assign(deployment, { outbox: () => Promise.reject(new UserError('Access denied.')) });

  const { code, printed, notes } = await run('events show evt_1 --json');

  expect([code, JSON.parse(printed).status]).toEqual([0, 'processed']);
  expect(notes).toContain('were not checked: Access denied.');
});

describe("events show lists an event's message", () => {
  it.each([
    ['consumed', async () => {}, ''],
    ['failed', () => Promise.reject(new Error('503')), 'Error: 503'],
    ['waiting', () => Promise.reject(new RetryLater(60, 'no address yet')), 'no address yet'],
    ['parked', bounce, 'Permanent: the mailbox is full'],
  ])('as %s in the consumer', async (status, consumer, why) => {
    const { consume, run } = await aReceipt();
    await consume(consumer);

    expect((await run('events show evt_1')).printed).toMatch(new RegExp(`receipt: ${status} \\(${ID}\\)\\s+${why}`));
  });

  it('as pending while it is in the outbox table', async () => {
    const { run } = await aReceipt();

    expect((await run('events show evt_1')).printed).toContain('receipt: pending');
  });

  it.each([
    [true, 'The consumer has not started it'],
    [false, 'This stack has no consumer. Unless something else reads the outbox queue'],
  ])('as dispatched, and says who has it if hasConsumer is %s', async (hasConsumer, note) => {
    const { dispatch, run, deployment } = await aReceipt();
    deployment.hasConsumer = async () => hasConsumer;
    await dispatch();

    expect((await run('events show evt_1')).printed).toMatch(new RegExp(`receipt: dispatched .*\\s+${note}`));
  });

  it('as parked if an outbound webhook of it is, and leaves that visible', async () => {
    const { dispatch, failDelivery, run, queues } = await aReceipt({ hasDeliveries: true });
    await dispatch();
    expect((await run('events show evt_1')).printed).toContain('receipt: dispatched');

    failDelivery('crm');

    expect((await run('events show evt_1')).printed).toMatch(
      /receipt: parked .*\s+.* crm failed.* may still have acted/,
    );
    expect(queues.deliveriesDlq.visible()).toHaveLength(1);
  });
});

describe('with a parked message', () => {
  it('stats and dlq list count it and the parked outbound webhooks', async () => {
    const { consume, failDelivery, run } = await aReceipt({ hasDeliveries: true });
    await consume(bounce);
    for (const target of ['crm', 'erp']) failDelivery(target);
    const counts = /about 1 outbox message.* --queue outbox .*\n.*about 2 outbound webhooks.* --queue deliveries /;

    expect((await run('stats')).printed).toMatch(counts);
    expect(JSON.parse((await run('stats --json')).printed).parked).toEqual({
      deadLetters: 0,
      outbox: 1,
      deliveries: 2,
    });
    expect(await run('dlq list --queue events')).toEqual({
      code: 0,
      printed: '',
      notes: expect.stringMatching(counts),
    });
    expect((await run('dlq list')).notes).toContain('Listed 3 messages.');
  });

  it("dlq finds it by its event's ID, and shows the consumer's error", async () => {
    const { consume, run } = await aReceipt();
    await consume(bounce);

    expect((await run('dlq list --queue outbox')).printed).toContain('Permanent: the mailbox is full');
    expect((await run('dlq show evt_1 --queue outbox')).printed).toContain('the mailbox is full');
    expect((await run('dlq show evt_1 --queue events')).notes).toContain(`dlq show ${ID} --queue outbox`);
    expect((await run('dlq show evt_ --queue outbox')).code).toBe(1);
    expect((await run('dlq redrive --id bazaar#evt_1 --queue outbox')).printed).toBe(`${ID}  redriven`);
  });

  it('one search in the console shows its status', async () => {
    const { consume, api } = await aReceipt();
    await consume(bounce);

    expect(await api('events?q=evt_1')).toMatchObject({ events: [{ messages: [{ status: 'parked' }] }] });
    expect(await api('events')).toMatchObject({ events: [{ messages: [{ status: 'parked' }] }] });
  });

  it('the console lists and redrives it, and only the chosen outbound webhook', async () => {
    const { consume, failDelivery, api, queues } = await aReceipt({ hasDeliveries: true });
    await consume(bounce);
    for (const target of ['crm', 'erp']) failDelivery(target);

    expect(await api('parked-messages?queue=outbox')).toMatchObject({
      messages: [{ key: ID, source: 'bazaar', eventId: 'evt_1', lastError: { message: 'the mailbox is full' } }],
      isTruncated: false,
    });
    expect(await api('redrive', { queue: 'outbox', keys: [ID] })).toMatchObject([{ ok: true }]);
    expect(await api('redrive', { queue: 'deliveries', keys: [`${ID} → erp`] })).toMatchObject([{ ok: true }]);

    expect(queues.outbox.sent).toMatchObject([{ attributes: { id: ID } }]);
    expect(queues.deliveries.sent).toMatchObject([{ attributes: { id: ID, target: 'erp' } }]);
    expect(await api('queues')).toEqual({ deadLetters: 0, outbox: 0, deliveries: 1, hasRepairs: false });

    await api('discard', { queue: 'deliveries', keys: [`${ID} → crm`], by: 'ada', reason: 'gone' });
    expect([queues.deliveriesDlq.stored, queues.deliveries.sent.length]).toEqual([[], 1]);
  });
});

it("stats counts the messages that wait for the consumer, under their event's source", async () => {
  const { consume, run } = await aReceipt();
  await consume(() => Promise.reject(new Error('503')));

  expect((await run('stats --source bazaar')).printed).toMatch(/Consumer: 1 outbox message waiting.*\n.*Error: 503$/);
  expect((await run('stats --source stripe')).printed).not.toContain('Consumer:');
});

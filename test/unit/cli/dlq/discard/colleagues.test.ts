/** A discard shows a colleague's park, and its answer covers only what it has shown. */
import { describe, expect, it } from 'vitest';
import { discardEvents } from '../../../../../cli/console/server/resolve-parked.ts';
import { listParkedEvents, listParkedMessages } from '../../../../../cli/dlq/parked-rows.ts';
import { openEventServices } from '../../../../../cli/records/event-services.ts';
import { days } from '../../../../../lambda/core/time.ts';
import { Permanent } from '../../../../../lambda/oncehook.ts';
import { answering } from '../../../../support/cli/answering.ts';
import { aMailer } from '../../../../support/history/a-mailer.ts';
import { aParkingShop } from '../../../../support/history/a-parking-shop.ts';

const DISCARD = 'dlq discard --all --queue outbox --reason cleanup';

/** The receipts of `e1` and `e2` are parked. */
async function twoParkedMessages() {
  const m = await aMailer();
  m.api.fail(() => new Permanent('no mailbox'));
  await m.pay('e1', 'e2');
  await m.pass(1);
  return {
    ...m,
    keep: (id = 'e1') => m.run(`events park ledger ${id} --messages --by robin --reason keep-for-finance --yes`),
    parkedIds: async () => (await m.json('dlq list --queue outbox')).map(({ id }) => id),
  };
}

describe('dlq discard', () => {
  it('shows who has parked a message and why, before it asks', async () => {
    const m = await twoParkedMessages();
    await m.keep();

    const { output } = await answering(m, DISCARD, undefined, 'n');

    expect(output).toContain('1 message parked on purpose by robin: keep-for-finance');
  });

  it('shows who has parked an event and why, before it asks', async () => {
    const m = await aMailer();
    await m.deliver('e1', 'failing');
    await m.run('events park shop e1 --by robin --reason keep-for-finance --yes');

    const { output } = await answering(m, 'dlq discard --all --reason cleanup', undefined, 'n');

    expect(output).toContain('1 event parked on purpose by robin: keep-for-finance');
  });

  it('deletes a message whose park it has shown', async () => {
    const m = await twoParkedMessages();
    await m.keep();

    expect([(await answering(m, DISCARD)).code, await m.parkedIds()]).toEqual([0, []]);
  });

  it('skips a message that is parked while its question is open, which can then be redriven', async () => {
    const m = await twoParkedMessages();

    const { code, output } = await answering(m, DISCARD, m.keep);

    expect([code, await m.parkedIds()]).toEqual([2, ['ledger#e1#1']]);
    expect(output).toMatch(/1 discarded, 1 skipped.*ledger#e1#1.? was skipped: .*another operator/s);
    m.api.recover();
    await answering(m, 'dlq redrive --because operator');
    expect(m.api.sent).toEqual(['ledger#e1#1']);
  });

  it('skips a message that is parked after the answer, while earlier ones are being deleted', async () => {
    const m = await twoParkedMessages();
    const [, last] = await m.parkedIds();
    let keeping: Promise<unknown> | undefined;
    m.stage.intercept(({ name }) => {
      if (name !== 'UpdateItemCommand' || keeping !== undefined) return undefined;
      keeping = Promise.resolve().then(() => m.keep(last.split('#')[1]));
      return { wait: keeping.then(() => {}) };
    });

    expect([(await answering(m, DISCARD)).code, await m.parkedIds()]).toEqual([2, [last]]);
  });

  it('deletes nothing if it cannot check for a park after the answer', async () => {
    const m = await twoParkedMessages();
    const throttled = Object.assign(new Error('slow down'), { name: 'ThrottlingException' });
    const keepAndThrottle = async () => {
      await m.keep();
      m.stage.intercept(({ name }) => (name === 'BatchGetItemCommand' ? { before: throttled } : undefined));
    };

    const { code } = await answering(m, DISCARD, keepAndThrottle);

    m.stage.intercept(undefined);
    expect([code === 0, await m.parkedIds()]).toEqual([false, expect.arrayContaining(['ledger#e1#1'])]);
  });

  it('deletes both dead letters of a message, although the first discard changes their row', async () => {
    const m = await twoParkedMessages();
    const attributes = { id: 'ledger#e1#1', topic: 'receipt', reason: 'attempts' };
    m.queues.put(m.urls.outboxDlq, JSON.stringify({ to: 'other@example.com' }), attributes);
    expect(await m.parkedIds()).toHaveLength(3);

    expect([(await answering(m, DISCARD)).code, await m.parkedIds()]).toEqual([0, []]);
  });
});

it('the console discards a payload beside one that it does not list, because a resend has applied that one', async () => {
  const shop = await aParkingShop();
  await shop.deploy({ on: { other: async () => {} }, unhandled: 'park' });
  const body = shop.bodyOf('e1');
  await shop.post(body);
  await shop.send('e1', { amount: 5 });
  await shop.deploy();
  await shop.sendSigned('ledger', { body });
  const { events } = await listParkedEvents(shop.services);
  const shown = new Set(events.flatMap(({ parking }) => parking?.versions ?? []));

  const results = await discardEvents(shop.services, ['ledger#e1'], { by: 'ada', reason: 'a retry', shown });

  expect([shown.size, results]).toMatchObject([1, [{ ok: true }]]);
});

it('the console keeps a payload that is parked during its dialog, although the expired row of its ID is finished', async () => {
  const shop = await aParkingShop();
  await shop.deploy();
  await shop.send('e1');
  // DynamoDB has yet to delete the expired row of `e1`.
  shop.clock.advance(days(20));
  await shop.resend('e1');
  const { events } = await listParkedEvents(shop.services);
  const shown = new Set(events.flatMap(({ parking }) => parking?.versions ?? []));
  await shop.send('e1', { amount: 5, at: Math.floor((shop.clock.now() - days(19)) / 1000) });

  const results = await discardEvents(shop.services, ['ledger#e1'], { by: 'ada', reason: 'a resend', shown });

  expect([shown.size, results]).toMatchObject([1, [{ ok: false }]]);
  expect(await shop.json('dlq list')).toHaveLength(2);

  const listed = await listParkedEvents(shop.services);
  const both = new Set(listed.events.flatMap(({ parking }) => parking?.versions ?? []));
  await discardEvents(shop.services, ['ledger#e1'], { by: 'ada', reason: 'both are resends', shown: both });

  expect([await shop.json('dlq list'), await shop.balance()]).toEqual([[], 100]);
});

it('the console discards a message beside a copy that it does not list, because that one was consumed', async () => {
  const m = await aMailer();
  await m.pay('e1');
  await m.pass(1);
  const attributes = { id: 'ledger#e1#1', topic: 'receipt', reason: 'attempts' };
  for (const to of [m.api.mailed[0], 'other@example.com'])
    m.queues.put(m.urls.outboxDlq, JSON.stringify({ to }), attributes);
  const services = await openEventServices(m.deployment, m.clock);
  const { messages } = await listParkedMessages(services, 'outbox');
  const shown = new Set(messages.flatMap(({ parking }) => parking?.versions ?? []));

  const results = await discardEvents(services, ['ledger#e1#1'], { by: 'ada', reason: 'old', queue: 'outbox', shown });

  expect([shown.size, results]).toMatchObject([1, [{ ok: true }]]);
  expect(await m.json('dlq list --queue outbox')).toEqual([]);
});

import { describe, expect, it } from 'vitest';
import type { ConsumerOptions } from '../../../lambda/authoring/once-consumer.ts';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { stateOf } from '../../../lambda/core/inbox/row-state.ts';
import { days, hours, toIso } from '../../../lambda/core/time.ts';
import { aConsumer, addAmount, ID, type Put } from '../../support/flows/a-consumer.ts';
import { T0 } from '../../support/manual-clock.ts';

const MINUTE = 60_000;
const KEY = consumerKey(ID);

/** A consumer whose API is down until `api.isDown` is cleared, and its operator. */
async function anOutage(isFifo = false, options: ConsumerOptions = { retryFor: hours(20) }) {
  const api = { isDown: true };
  const runs: string[] = [];
  const c = await aConsumer(
    async (message, work) => {
      runs.push(message.id);
      if (api.isDown) throw new Error('down');
      return addAmount(message, work);
    },
    { isFifo, options },
  );
  const action = () => ({ at: c.clock.now(), by: 'ada', reason: 'wrong amount' });
  const row = async () => (await c.inbox.read(KEY))?.row;
  return {
    ...c,
    api,
    runs,
    row,
    state: () => row().then((each) => each && stateOf(each, { now: c.clock.now() })),
    hold: (id = ID) => c.inbox.messages.hold({ id, topic: 'receipt.requested', createdAt: T0 }, action(), days(30)),
    retry: () => c.inbox.messages.retry(KEY, c.clock.now()),
    release: () => c.inbox.messages.release(KEY, c.clock.now()),
    discard: () => c.inbox.messages.discard(KEY, action()),
    /** Sends another copy of the first message. */
    copy: (more: Put['attributes'] = {}, payload = '{"amount":5}') =>
      c.put({ payload, attributes: { id: ID, topic: 'receipt.requested', createdAt: toIso(T0), ...more } }),
  };
}

/** The message has failed for 33 minutes and is next due in 29. Its API has just recovered. */
async function aWaitingMessage(isFifo = false) {
  const c = await anOutage(isFifo);
  c.put({ group: 'acct-1' });
  await c.runFor(33 * MINUTE);
  c.api.isDown = false;
  c.runs.length = 0;
  return c;
}

describe.each([
  ['a standard queue', false],
  ['a FIFO queue', true],
])('on %s', (_, isFifo) => {
  it('a held message is parked without an attempt when it returns, and a redrive applies it', async () => {
    const { hold, runFor, runs, queue, row, copy, balance } = await aWaitingMessage(isFifo);

    await hold();
    await runFor(5 * MINUTE);

    expect([runs, queue.waiting]).toEqual([[], []]);
    expect(queue.deadLetters).toMatchObject([{ body: '{"amount":5}', attributes: { id: ID, reason: 'operator' } }]);
    expect(await row()).toMatchObject({
      status: 'parked',
      attempts: 8,
      lastError: { message: 'down' },
      operatorPark: { by: 'ada', isCurrent: true },
    });
    copy({ reason: 'operator' });
    await runFor(0);
    expect(await balance()).toBe(5);
  });

  it('a message that is held before its first attempt never runs, and its group goes on', async () => {
    const { put, hold, runFor, runs, api, queue } = await anOutage(isFifo);
    api.isDown = false;
    for (const id of [ID, 'next']) put({ id, group: 'acct-1' });

    await hold();
    await runFor(0);

    expect(runs).toEqual(['next']);
    expect(queue.deadLetters).toMatchObject([{ attributes: { id: ID, reason: 'operator' } }]);
  });

  it('a retried message runs at its next return', async () => {
    const { retry, runFor, balance } = await aWaitingMessage(isFifo);

    await retry();
    await runFor(5 * MINUTE);

    expect(await balance()).toBe(5);
  });

  it('a released message runs at its next return', async () => {
    const { hold, release, runFor, balance, queue } = await aWaitingMessage(isFifo);

    await hold();
    await release();
    await runFor(5 * MINUTE);

    expect([await balance(), queue.deadLetters]).toEqual([5, []]);
  });

  it('a discarded message is dropped, and so are its copies and redrives', async () => {
    const { hold, discard, copy, runFor, runs, queue, state } = await aWaitingMessage(isFifo);

    await hold();
    await discard();
    copy();
    copy({ reason: 'operator', force: 'true' });
    await runFor(5 * MINUTE);

    expect([runs, queue.waiting, queue.deadLetters, await state()]).toEqual([[], [], [], 'discarded']);
  });
});

describe('a hold', () => {
  it('stands while the dead-letter queue is unavailable', async () => {
    const { hold, runFor, runs, queue, state } = await aWaitingMessage();
    queue.before = (command) => (command === 'SendMessageCommand' ? new Error('unavailable') : undefined);

    await hold();
    await runFor(60 * MINUTE);
    expect(await state()).toBe('held');
    queue.before = () => undefined;
    await runFor(5 * MINUTE);

    expect([runs, queue.deadLetters.length, await state()]).toEqual([[], 1, 'parked']);
  });

  it('drops a copy after the park, but parks one with another payload', async () => {
    const { hold, runFor, runs, queue, copy } = await aWaitingMessage();
    await hold();
    await runFor(5 * MINUTE);

    copy();
    copy({}, '{"amount":7}');
    await runFor(0);

    expect([runs, queue.waiting]).toEqual([[], []]);
    expect(queue.deadLetters.map(({ body }) => body)).toEqual(['{"amount":5}', '{"amount":7}']);
  });

  it('ends with a replay after the park', async () => {
    const { hold, runFor, put, balance } = await aWaitingMessage();
    await hold();
    await runFor(5 * MINUTE);

    put();
    await runFor(0);

    expect(await balance()).toBe(5);
  });
});

describe('a retry', () => {
  it('is one attempt, which is not counted', async () => {
    const { put, retry, runFor, runs, row } = await anOutage(false, {});
    put();
    await runFor(2 * MINUTE);

    await retry();
    await runFor(2 * MINUTE);
    expect([runs.length, await row()]).toMatchObject([5, { status: 'failed', attempts: 4 }]);
  });
});

describe('a discard', () => {
  it("lets a later replay's copy run, and still drops the earlier copy while that one fails", async () => {
    const { discard, put, runFor, api, clock, queue, balance } = await aWaitingMessage();
    await discard();
    clock.advance(1000);
    api.isDown = true;

    put({ payload: '{"amount":7}' });
    await runFor(5 * MINUTE);
    expect(queue.waiting.map(({ body }) => body)).toEqual(['{"amount":7}']);
    api.isDown = false;
    await runFor(30 * MINUTE);

    expect(await balance()).toBe(7);
  });

  it('ends with `inbox clear`', async () => {
    const { put, hold, discard, release, inbox, runFor, api, balance } = await anOutage();
    api.isDown = false;
    put();
    await hold();
    await discard();
    const seen = await inbox.read(KEY);
    if (seen === undefined) throw new Error('no row');

    await inbox.clear(seen, { at: toIso(T0), by: 'ada', reason: 'a mistake', was: 'parked', processedAt: undefined });
    await hold();
    await release();
    await runFor(0);

    expect(await balance()).toBe(5);
  });
});

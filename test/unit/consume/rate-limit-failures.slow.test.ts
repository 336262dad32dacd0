import { expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { type MessageHandler, onceConsumer, RetryLater } from '../../../lambda/oncehook.ts';
import { aConsumer } from '../../support/flows/a-consumer.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { T0 } from '../../support/manual-clock.ts';

const nothing = async () => {};
const every = (ms: number) => ({ perSecond: 1000 / ms });

async function limited(interval: number, handle: MessageHandler, options = {}, rule = {}) {
  const topics = { crm: { rateLimit: every(interval), handle, ...rule } };
  const c = await aConsumer(onceConsumer(topics).handle, { options });
  const put = (ids: string, more = {}) => {
    for (const id of ids) c.put({ id: `shop#${id}#1`, topic: 'crm', ...more });
  };
  const row = async (name: string) => Object((await c.rows()).find(({ id }) => String(id).endsWith(`#${name}#1`)));
  return { ...c, put, row, parks: () => c.queue.deadLetters.map(({ attributes }) => attributes['reason']) };
}

/** The API pays for `a`, but no response arrives until the outage ends. It forgets a key after 24 hours. */
async function payments(interval: number, ids: string, outage: number, options = {}, stepOptions = {}) {
  const paid: number[] = [];
  const pay: MessageHandler = ({ id }, work) =>
    work.step(
      'pay',
      async () => {
        const at = c.clock.now() - T0;
        if (id === 'shop#a#1' && at - (paid.at(-1) ?? -Infinity) >= hours(24)) paid.push(at);
        if (at < outage) throw new Error('504');
      },
      stepOptions,
    );
  const c = await limited(interval, pay, options);
  c.put(ids);
  await c.runFor(hours(31));
  return { ...c, paid };
}

it.each([
  ['a long outage', hours(0.5), 'ab', hours(26), { retryFor: hours(20) }],
  ['a long backlog', hours(13), 'ab', 1, { retryFor: hours(20) }],
  ['five slow attempts', hours(7), 'a', hours(26), {}],
])('starts no retry after the idempotency key has expired in %s', async (_, interval, ids, outage, options) => {
  const c = await payments(interval, ids, outage, options);

  expect(c.paid).toEqual([0]);
  expect(await c.row('a')).toMatchObject({ status: 'parked', lastError: { message: expect.stringContaining('504') } });
});

it.each([
  ['after a short retryFor', hours(2), hours(1), {}],
  ['after a day if retryFor and its step allow it', hours(13), hours(48), { alreadyDone: nothing }],
])('retries a message whose slot comes %s', async (_, interval, retryFor, stepOptions) => {
  const c = await payments(interval, 'ab', 1, { retryFor }, stepOptions);

  expect([(await c.row('a')).status, c.parks()]).toEqual(['processed', []]);
});

it('does not pay again at a slot after a day, although retryFor is longer', async () => {
  const c = await payments(hours(13), 'ab', 1, { retryFor: hours(48) });

  expect([c.paid, c.parks()]).toEqual([[0], ['unconfirmed']]);
});

it("gives a replay's slot to its own payload", async () => {
  const runs: unknown[] = [];
  const c = await limited(
    600_000,
    async ({ payload }) => {
      runs.push(payload);
      if (payload === 'wrong') throw new Error('400');
    },
    { retryFor: hours(20) },
  );
  c.put('a', { payload: '"wrong"' });
  await c.runFor(5000);
  c.put('a', { payload: '"right"' });
  await c.runFor(hours(1));

  expect([runs, c.queue.waiting]).toEqual([['wrong', 'right'], []]);
});

it.each([
  ['abc', 0],
  ['abcd', 1],
])('reports a stall only for a slot that is over a day away: %s', async (ids, stalls) => {
  const c = await limited(hours(10), nothing);
  c.put(ids);
  await c.runFor(hours(31));

  expect(c.ended.filter(({ outcome }) => 'isStalled' in outcome)).toHaveLength(stalls);
  expect(c.kinds().filter((kind) => kind === 'processed')).toHaveLength(ids.length);
});

it('keeps the reason of RetryLater during a wait', async () => {
  const c = await limited(hours(1), () => Promise.reject(new RetryLater(5, 'quota used up')));
  c.put('a');
  await c.runFor(60_000);

  expect((await c.row('a')).lastError.message).toContain('quota used up');
});

it.each([1, 5])('keeps the note of timeout %i', async (attempts) => {
  const c = await limited(hours(1), () => Promise.reject(new Error('503')));
  c.put('a');
  await c.round();
  const row = await c.row('a');
  const lastError = {
    name: 'AttemptTimedOut',
    message: 'in step pay',
    at: row.lastError.at,
    timedOutBy: row.claimToken,
  };
  await c.stage.put('inbox', { ...row, status: 'claimed', leaseUntilMs: T0, attempts, failures: 0, lastError });
  await c.runFor(300_000);

  expect(await c.row('a')).toMatchObject({
    status: 'failed',
    lastError: { message: expect.stringContaining('in step pay') },
  });
});

it('shows a failing topic beside a backlog, which can be parked without history', async () => {
  const ship = () => Promise.reject(new Error('ship is down'));
  const consumer = onceConsumer({ crm: { rateLimit: every(60_000), handle: nothing }, ship });
  const m = await aMailer({ consumer, isOff: true });
  const emit = (topic: string, count: number) =>
    m.release(topic, {
      on: {
        async paid(_event, work) {
          for (let n = 0; n < count; n += 1) work.emit(topic, {});
        },
      },
    });
  emit('crm', 50);
  for (let n = 0; n < 16; n += 1) await m.pay(`e${n}`);
  emit('ship', 1);
  for (const id of 'uvwxyz') await m.pay(id);
  await m.consume();

  const { printed } = await m.run('doctor --no-probes');

  expect(printed.find((line) => line.includes('outbox messages'))).toMatch(/^warn .*805 .*ship: .*6 failing/);
  expect(await m.json('events park --messages --topic crm --limit 2 --yes')).toHaveLength(2);
}, 120_000);

it('promises no retry of a message that waits for a slot', async () => {
  const m = await aMailer({ consumer: onceConsumer({ receipt: { rateLimit: every(hours(1)), handle: nothing } }) });
  for (const id of 'ab') await m.payAs('cus', id);
  await m.consume();

  expect(await m.json('events retry --messages --all --yes')).toEqual([]);
});

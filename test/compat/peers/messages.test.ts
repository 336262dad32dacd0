/** Runs release 0.4.0's consumer and CLI, and the current consumer, on each other's waiting messages. */
import { expect, it } from 'vitest';
import type { MessageHandler } from '../../../lambda/authoring/once-consumer.ts';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { days, hours } from '../../../lambda/core/time.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { aConsumer, addAmount, ID } from '../../support/flows/a-consumer.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { T0 } from '../../support/manual-clock.ts';
import { loadRuntime } from '../../support/releases/previous-runtime.ts';

const older = loadRuntime('0.4.0');

const KEY = consumerKey(ID);
const MINUTE = 60_000;

/** Both releases' consumers on one queue and inbox. Their API is down until `api.isDown` is cleared. */
async function twoReleases() {
  const api = { isDown: true };
  const handle: MessageHandler<never> = async (message, work) => {
    if (api.isDown) throw new Error('down');
    return addAmount(message, work);
  };
  const options = { retryFor: hours(20) };
  const c = await aConsumer(handle, { options });
  const { clock, queue, inbox } = c;
  const consume = older.createConsumeFunction(CONFIG, {
    consumer: older.onceConsumer(handle, options),
    dynamodb: c.stage.client,
    sqs: queue.client,
    clock,
    telemetry: { messageEnded() {}, attemptMeasured() {}, warn() {} },
    chance: { token: () => crypto.randomUUID(), random: () => 0.5 },
  });
  const action = () => ({ at: clock.now(), by: 'ada', reason: 'wrong amount' });
  return {
    ...c,
    api,
    hold: () => inbox.messages.hold({ id: ID, topic: 'receipt.requested', createdAt: T0 }, action(), days(30)),
    discard: () => inbox.messages.discard(KEY, action()),
    /** Lets the 0.4.0 consumer receive the message when it is next visible. */
    async olderRound() {
      clock.advance(Math.max(0, (queue.waiting[0]?.visibleAt ?? 0) - clock.now()));
      const event = queue.receive();
      const invocation = { endsAt: clock.now() + 30_000, signal: new AbortController().signal };
      const { batchItemFailures } = await consume(event, invocation);
      queue.settle(
        event.Records,
        batchItemFailures.map(({ itemIdentifier }: { itemIdentifier: string }) => itemIdentifier),
      );
    },
  };
}

type Releases = Awaited<ReturnType<typeof twoReleases>>;

const STATES: readonly (readonly [string, number, (c: Releases) => Promise<unknown>])[] = [
  ['waiting', 33, async () => {}],
  ['held', 33, (c) => c.hold()],
  ['held before its first attempt', 0, (c) => c.hold()],
  ['released', 33, (c) => c.hold().then(() => c.inbox.messages.release(KEY, c.clock.now()))],
  ['retried', 33, (c) => c.inbox.messages.retry(KEY, c.clock.now())],
  ['discarded', 33, (c) => c.hold().then(c.discard)],
];

async function aMessageIn(minutes: number, act: (c: Releases) => Promise<unknown>): Promise<Releases> {
  const c = await twoReleases();
  c.put();
  if (minutes > 0) await c.runFor(minutes * MINUTE);
  await act(c);
  return c;
}

it.each(STATES)('the 0.4.0 consumer applies a message that is %s, once', async (_, minutes, act) => {
  const c = await aMessageIn(minutes, act);
  c.api.isDown = false;

  await c.olderRound();
  c.put();
  await c.olderRound();

  expect([await c.balance(), c.queue.waiting, c.queue.deadLetters]).toEqual([5, [], []]);
});

it.each(STATES)(
  'a message that is %s, and then fails in a rollback, is applied afterwards',
  async (_, minutes, act) => {
    const c = await aMessageIn(minutes, act);
    await c.olderRound();
    c.api.isDown = false;

    await c.runFor(60 * MINUTE);

    expect([await c.balance(), c.queue.waiting, c.queue.deadLetters]).toEqual([5, [], []]);
  },
);

it('the 0.4.0 consumer applies the redrive of a message that an operator parked', async () => {
  const c = await aMessageIn(33, (c) => c.hold());
  await c.runFor(5 * MINUTE);
  c.api.isDown = false;

  c.put({ attributes: c.queue.deadLetters[0]?.attributes ?? {} });
  await c.olderRound();

  expect(await c.balance()).toBe(5);
});

it('the current consumer parks a held message that the 0.4.0 one has hidden', async () => {
  const c = await twoReleases();
  c.put();
  for (let n = 0; n < 8; n += 1) await c.olderRound();
  c.api.isDown = false;

  await c.hold();
  await c.runFor(60 * MINUTE);

  expect(await c.balance()).toBeUndefined();
  expect(c.queue.deadLetters).toMatchObject([{ attributes: { reason: 'operator' } }]);
});

it.each([
  ['failed', (c: Releases) => c.hold()],
  ['parked', (c: Releases) => c.hold().then(c.discard)],
])('the 0.4.0 CLI lists a message that has had no attempt as %s', async (status, act) => {
  const c = await aMessageIn(0, act);
  const h = await createTestSystem();
  const inbox = async () => older.createOperatorInbox({ client: c.stage.client, table: TABLES.inbox });
  const { context, printed } = h.operate();
  const openDeployment = async () => ({ ...h.deployment, inbox });

  const code = await older.run(['inbox', 'list', '--json', '--stack', 'Test'], { ...context, openDeployment });

  expect([code, ...printed.map((line) => JSON.parse(line))]).toMatchObject([0, { eventId: ID, status }]);
});

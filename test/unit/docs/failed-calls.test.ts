/** Runs the consumers of "Call other APIs" against APIs that hide a failure or forget an idempotency key. */
import { expect, it } from 'vitest';
import { type Handler, hours, type MessageHandler, onceConsumer } from '../../../lambda/oncehook.ts';
import { captureWarnings, EVENT, receiverOf } from '../../support/flows/a-handler-receiver.ts';
import { loadSample } from './load-sample.ts';

/** Emits one message for the sample `name`, in a topic with a rate limit, and waits for its first attempt. */
async function emitTo(name: string, globals: object) {
  captureWarnings();
  const sample =
    loadSample<MessageHandler | { handle: MessageHandler }>(`export const ${name}`, globals)[name] ?? expect.fail();
  const topic = { ...(typeof sample === 'function' ? { handle: sample } : sample), rateLimit: { perSecond: 0.9 } };
  const emit: Handler = async (_event, work) => work.emit('topic', { account: 'ann', paymentId: 'p1' });
  const consumer = onceConsumer({ topic }, { retryFor: hours(20) });
  const receiver = await receiverOf(emit, {}, { consumer, tables: { accounts: { partitionKey: 'accountId' } } });
  receiver.seed('accounts', { accountId: 'ann', email: 'ann@example.com', isMember: true });
  await receiver.send('shop', EVENT);
  await receiver.advance(0);
  return receiver;
}

it.each([
  ['GraphQL', { errors: [{ message: 'Throttled' }] }],
  ['Slack', { ok: false, error: 'ratelimited' }],
])('syncRole retries a %s error that has status 200 until the call succeeds', async (_api, error) => {
  const responses = [error, error, { ok: true }];
  const receiver = await emitTo('syncRole', { fetch: async () => Response.json(responses.shift()) });

  await receiver.drain();

  expect([responses, receiver.parked]).toEqual([[], []]);
});

it.each([
  ['sendReceipt', 2],
  ['issueInvoice', 1],
])('if a response is lost and the API then forgets its keys, %s leaves %i objects', async (name, count) => {
  const created: string[] = [];
  const keys = new Set<string>();
  let requests = 0;
  async function create(key: string): Promise<string> {
    if (!keys.has(key)) created.push(key);
    keys.add(key);
    if (++requests === 1) throw new Error('504');
    return key;
  }
  const receiver = await emitTo(name, {
    fetch: async (_url: string, { headers }: RequestInit) =>
      new Response(await create(new Headers(headers).get('idempotency-key') ?? expect.fail())),
    createInvoice: create,
    findInvoice: async (reference: string) => created.find((each) => each === reference),
  });
  expect(created).toHaveLength(1);

  keys.clear();
  await receiver.drain();

  expect([created.length, receiver.parked]).toEqual([count, []]);
});

import { randomUUID } from 'node:crypto';
import { type TestReceiver, testReceiver } from 'oncehook-local/testing';
import { beforeEach, expect, test, vi } from 'vitest';
import { consumer, sources } from '../lambda/webhooks.ts';

const stripeApi = vi.fn<typeof fetch>();
vi.stubGlobal('fetch', stripeApi);

let receiver: TestReceiver;
beforeEach(async () => {
  stripeApi.mockReset();
  const indexes = { gsi1: { partitionKey: 'gsi1pk', sortKey: 'gsi1sk' } };
  receiver = await testReceiver({
    sources,
    consumer,
    tables: { billing: { partitionKey: 'pk', sortKey: 'sk', indexes } },
  });
  return receiver.close;
});

const event = (type: string, object: object, created = 1_800_000_000) => ({
  id: `evt_${randomUUID()}`,
  type,
  created,
  data: { object },
});
const invoice = { customer: 'cus_A', currency: 'eur', amount_paid: 4900 };
const subscription = { id: 'sub_1', customer: 'cus_A', status: 'active' };

test('a payment delivered twice is counted once', async () => {
  const paid = event('invoice.paid', invoice);

  await receiver.send('stripe', paid);
  await receiver.send('stripe', paid);

  expect(receiver.items('billing')).toMatchObject([{ customerId: 'cus_A', total: 4900 }]);
});

test('an invoice without a customer is parked', async () => {
  await receiver.send('stripe', event('invoice.paid', { ...invoice, customer: null }));

  expect(receiver.parked).toMatchObject([{ error: { message: expect.stringContaining('customer') } }]);
});

test('a late update does not reactivate a canceled subscription', async () => {
  await receiver.send('stripe', event('customer.subscription.deleted', { ...subscription, status: 'canceled' }));

  const late = await receiver.send('stripe', event('customer.subscription.updated', subscription));

  expect(late.outcome).toBe('superseded');
  expect(receiver.items('billing')).toMatchObject([{ status: 'canceled' }]);
});

test("a write-off stops that customer's renewals, retrying with the same idempotency key", async () => {
  stripeApi.mockResolvedValueOnce(Response.json({ error: { message: 'rate limited' } }, { status: 429 }));
  stripeApi.mockResolvedValueOnce(
    Response.json({ ...subscription, items: { data: [{ price: { unit_amount_decimal: '4900' } }] } }),
  );
  await receiver.send('stripe', event('customer.subscription.created', subscription));
  await receiver.send(
    'stripe',
    event('customer.subscription.created', { ...subscription, id: 'sub_2', customer: 'cus_a' }),
  );

  await receiver.send('stripe', event('invoice.marked_uncollectible', invoice));

  expect(await receiver.drain()).toMatchObject([{ outcome: 'failed' }, { outcome: 'processed' }]);
  const [first, retry] = stripeApi.mock.calls.map(([url, init]) => [
    url,
    new Headers(init?.headers).get('idempotency-key'),
  ]);
  expect(first).toEqual([expect.stringContaining('/v1/subscriptions/sub_1'), expect.any(String)]);
  expect(retry).toEqual(first);
});

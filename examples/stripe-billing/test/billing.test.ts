import { randomUUID } from 'node:crypto';
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { consumer, sources } from '../lambda/webhooks.ts';

vi.setConfig({ testTimeout: 60_000 });

/** A fake Stripe API with one subscription. It counts updates by their idempotency keys. */
const subscription = { id: 'sub_1', customer: 'cus_A', status: 'active' };
const updates = new Set<string | null>();
vi.stubGlobal('fetch', async (url: string, { method, headers }: RequestInit) => {
  if (method === 'POST') updates.add(new Headers(headers).get('idempotency-key'));
  return Response.json(url.includes('/sub_1') ? subscription : { data: [subscription], has_more: false });
});

function receiver() {
  subscription.status = 'active';
  updates.clear();
  return testReceiver({ sources, consumer, tables: { billing: { partitionKey: 'pk', sortKey: 'sk' } } });
}

const event = (type: string, object: object) => ({
  source: 'stripe',
  body: { id: `evt_${randomUUID()}`, type, created: 1_800_000_000, data: { object } },
});
const change = (action: string, status: string) => ({
  ...event(`customer.subscription.${action}`, { ...subscription, status }),
  occur: () => Object.assign(subscription, { status }),
});
const invoice = { id: 'in_1', customer: 'cus_A', currency: 'eur', amount_paid: 4900 };
const paid = (changes: object = {}) => event('invoice.paid', { ...invoice, ...changes });

test('each invoice is counted once, even if Stripe sends two events for its payment', () =>
  testSchedules({
    strictSteps: true,
    receiver,
    events: [paid(), paid(), paid({ id: 'in_2' })],
    check: ({ items }) => expect(items('billing')).toMatchObject([{ customerId: 'cus_A', total: 9800 }]),
  }));

test('each currency has its own total', async () => {
  const hooks = await receiver();
  onTestFinished(hooks.close);

  await hooks.send('stripe', paid().body);
  await hooks.send('stripe', paid({ id: 'in_2', currency: 'jpy', amount_paid: 700 }).body);

  expect(hooks.items('billing')).toMatchObject([
    { currency: 'eur', total: 4900 },
    { currency: 'jpy', total: 700 },
  ]);
});

test.each(['id', 'customer'])('an invoice without its %s is parked', async (field) => {
  const hooks = await receiver();
  onTestFinished(hooks.close);

  await hooks.send('stripe', paid({ [field]: undefined }).body);

  expect(hooks.parked).toMatchObject([{ error: { message: expect.stringContaining(`object.${field}`) } }]);
});

test('a subscription keeps its latest status, whatever order its events arrive in', () =>
  testSchedules({
    strictSteps: true,
    receiver,
    events: [change('created', 'incomplete'), change('updated', 'past_due'), change('updated', 'active')],
    check: ({ items }) => expect(items('billing')).toMatchObject([{ status: 'active' }]),
  }));

test('an uncollectible invoice stops the subscription from renewing, with one update at Stripe', () =>
  testSchedules({
    strictSteps: true,
    receiver,
    events: [change('created', 'active'), event('invoice.marked_uncollectible', invoice)],
    check: () => expect([...updates]).toEqual([expect.any(String)]),
  }));

/** Pairs of deliveries with one ID. They are invented from vendors' pages and public reports, and none is a capture. */

import { describe, expect, it } from 'vitest';
import { seconds, toIso } from '../../../lambda/core/time.ts';
import { type Handler, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import {
  applied,
  count,
  type Definition,
  oneSource,
  SECOND_PARKED,
  type Sent,
} from '../../support/releases/one-source.ts';
import type { Runtime } from '../../support/releases/two-releases.ts';

const NOW = createManualClock().now();
const [AT, SECONDS] = [toIso(NOW), Math.floor(NOW / 1000)];

const shopify = (body: object, topic = 'products/delete'): Sent => ({
  body,
  headers: { 'x-shopify-topic': topic, 'x-shopify-event-id': 'action-1', 'x-shopify-triggered-at': AT },
});
const whatsApp = (value: object): Sent => ({ body: { entry: [{ id: '1', changes: [{ field: 'messages', value }] }] } });
const message = (fields: object, more = {}) =>
  whatsApp({ messages: [{ id: 'wamid.A', timestamp: `${SECONDS}`, ...fields }], ...more });
const receipt = (member: string) => ({
  id: 'wamid.A',
  status: 'read',
  timestamp: `${SECONDS}`,
  participant_recipient_id: member,
});
const [PLACEHOLDER, CONTENT] = [
  message({ type: 'unsupported', errors: [{ code: 131060 }] }),
  message({ type: 'text' }),
];
const suppression = (MessageStream: string, SuppressSending: boolean): Sent => ({
  body: {
    RecordType: 'SubscriptionChange',
    MessageID: '0',
    Recipient: 'a@example.com',
    ChangedAt: AT,
    MessageStream,
    SuppressSending,
  },
});
const subscription = (status: string, signature = 'a'): Sent => ({
  body: {
    meta: { event_name: 'subscription_updated' },
    data: { id: '1', attributes: { updated_at: AT, status, urls: { portal: `https://example.com/?s=${signature}` } } },
  },
});
const removal = (createdAt: string, delivery = 'd1'): Sent => ({
  body: { action: 'remove', type: 'Issue', createdAt, data: { id: 'r1', updatedAt: AT } },
  headers: { 'linear-delivery': delivery },
});
const association = (isPrimaryAssociation: boolean, attemptNumber = 0) => ({
  portalId: 1,
  subscriptionId: 2,
  eventId: 3,
  occurredAt: NOW,
  subscriptionType: 'contact.associationChange',
  fromObjectId: 4,
  toObjectId: 5,
  isPrimaryAssociation,
  attemptNumber,
});
const chargeback = (disputeStatus: string, reason = ''): Sent => {
  const item = { eventCode: 'CHARGEBACK', pspReference: 'P1', success: 'true', merchantAccountCode: 'M', reason };
  const more = { amount: { value: 100, currency: 'EUR' }, eventDate: AT, additionalData: { disputeStatus } };
  return { body: { notificationItems: [{ NotificationRequestItem: { ...item, ...more } }] } };
};
const dispute = (respond_by: number, status = 'open'): Sent => ({
  body: {
    event: 'payment.dispute.action_required',
    created_at: SECONDS,
    payload: { dispute: { entity: { id: 'disp_1', respond_by, status } } },
  },
});
const failure = (bank: string, more = ''): Sent => ({ body: `tran_id=T1&status=FAILED&bank_tran_id=${bank}${more}` });
const order = (type: string, more = {}): Sent => ({ body: { id: 1001, type, ...more } });
const invoice = (pending_webhooks: number): Sent => ({
  body: { id: 'evt_1', type: 'invoice.paid', created: SECONDS, pending_webhooks },
});

type Preset = (runtime: Runtime) => ReturnType<Definition>['provider'];
type Case = readonly [name: string, preset: Preset, ...deliveries: Sent[]];

const custom =
  (options: object = {}): Preset =>
  ({ definePreset, hmacScheme }) =>
    definePreset({
      name: 'custom',
      scheme: hmacScheme({ header: 'x-signature' }),
      id: [{ json: ['id'] }],
      type: [[{ json: ['type'] }]],
      retryHorizonHours: 1,
      redelivers: true,
      ...options,
    });

const PROVEN: readonly Case[] = [
  ['two products that Shopify deletes at once', (r) => r.shopify(), shopify({ id: 1 }), shopify({ id: 2 })],
  [
    'two fulfillment orders of one Shopify order',
    (r) => r.shopify(),
    ...['gid://1', 'gid://2'].map((id) => shopify({ fulfillment_order: { id } }, 'fulfillment_orders/moved')),
  ],
  [
    'both subscriptions of a plan change at Shopify',
    (r) => r.shopify(),
    ...['gid://1', 'gid://2'].map((id) => shopify({ app_subscription: { admin_graphql_api_id: id } }, 'app/update')),
  ],
  [
    "three members' WhatsApp receipts",
    (r) => r.meta(),
    ...['1', '2', '3'].map((n) => whatsApp({ statuses: [receipt(n)] })),
  ],
];

const DOUBTFUL: readonly Case[] = [
  ['a payment and its refund', (r) => r.hmac(SHOP), order('paid'), order('refunded')],
  ['two amounts', (r) => r.hmac(SHOP), order('paid', { amount: 5 }), order('paid', { amount: 9 })],
  [
    'a payment and its refund in one batch',
    (r) => r.hmac({ ...SHOP, batch: '$' }),
    { body: [order('paid').body, order('refunded').body] },
  ],
  [
    'two types in a header',
    (r) => r.hmac({ ...SHOP, type: 'header:x-type' }),
    ...['paid', 'refunded'].map((type) => ({ body: { id: 1 }, headers: { 'x-type': type } })),
  ],
  [
    'two raw bodies',
    (r) => r.hmac({ ...SHOP, body: 'raw', id: 'header:x-id', type: 'header:x-type' }),
    ...['a', 'b'].map((body) => ({ body, headers: { 'x-id': '1', 'x-type': 'paid' } })),
  ],
  ['two bodies at a custom preset', custom(), order('paid'), order('paid', { amount: 9 })],
  ["Postmark's two streams", (r) => r.postmark(), suppression('outbound', true), suppression('newsletter', true)],
  ['a suppression and its end at Postmark', (r) => r.postmark(), suppression('a', true), suppression('a', false)],
  [
    'a trial and its cancellation at Lemon Squeezy',
    (r) => r.lemonSqueezy(),
    subscription('on_trial'),
    subscription('cancelled'),
  ],
  ['two removals of one Linear issue', (r) => r.linear(), removal(AT), removal(AT.replace(/\d{3}Z/, '999Z'))],
  ['two associations in one HubSpot batch', (r) => r.hubspot(), { body: [association(false), association(true)] }],
  ['two states of an Adyen dispute', (r) => r.adyen(), chargeback('Pending'), chargeback('Lost')],
  ['two deadlines of a Razorpay dispute', (r) => r.razorpay(), dispute(SECONDS + 1), dispute(SECONDS + 2)],
  ['two failed payments at SSLCommerz', (r) => r.sslcommerz(), failure('B1'), failure('B2')],
];

/** The retries of built-in presets, each of which changes a field that is not compared. */
const RETRIES: readonly Case[] = [
  ['Shopify', (r) => r.shopify(), shopify({ id: 7, note: 'a' }), shopify({ id: 7 })],
  ['Shopify, with the field in one subscription only', (r) => r.shopify(), shopify({ id: 7 }), shopify({ note: 'a' })],
  ['Shopify, with the ID as text in one API version', (r) => r.shopify(), shopify({ id: 7 }), shopify({ id: '7' })],
  ['WhatsApp', (r) => r.meta(), CONTENT, message({ type: 'text' }, { contacts: [{ wa_id: '1' }] })],
  [
    'Postmark',
    (r) => r.postmark(),
    suppression('a', true),
    { body: { ...Object(suppression('a', true).body), Tag: '' } },
  ],
  ['Lemon Squeezy', (r) => r.lemonSqueezy(), subscription('active', 'a'), subscription('active', 'b')],
  ['Linear', (r) => r.linear(), removal(AT, 'd1'), removal(AT, 'd2')],
  ['HubSpot', (r) => r.hubspot(), { body: [association(false)] }, { body: [association(false, 1)] }],
  ['Adyen', (r) => r.adyen(), chargeback('Pending'), chargeback('Pending', 'late')],
  ['Razorpay', (r) => r.razorpay(), dispute(SECONDS), dispute(SECONDS, 'under_review')],
  ['SSLCommerz', (r) => r.sslcommerz(), failure('B1'), failure('B1', '&error=late')],
  ['Stripe', (r) => r.stripe(), invoice(2), invoice(1)],
  [
    'Stripe, copied with definePreset',
    (r) => r.definePreset({ ...r.stripe(), retryHorizonHours: 72 }),
    invoice(2),
    invoice(1),
  ],
  ['hmac()', (r) => r.hmac(SHOP), order('paid'), order('paid')],
];

const CHANGED = [order('paid', { attempt: 1 }), order('paid', { attempt: 2 })];

const GENERIC_RETRIES: readonly Case[] = [
  [
    'keys in another order',
    (r) => r.hmac(SHOP),
    order('paid', { a: { b: 1, c: 2 } }),
    order('paid', { a: { c: 2, b: 1 } }),
  ],
  ['another body, with uniqueIds in hmac()', () => hmac({ ...SHOP, uniqueIds: true }), ...CHANGED],
  ['another body, with uniqueIds in definePreset', custom({ uniqueIds: true }), ...CHANGED],
];

async function run([, preset, ...deliveries]: Case) {
  const h = await oneSource((runtime) => ({ provider: preset(runtime) }));
  await h.send(h.current, ...deliveries, ...deliveries.toReversed());
  return h;
}

const named = (cases: readonly Case[]) => cases.map((each) => [each[0], each] as const);

describe('deliveries with one ID, each sent twice,', () => {
  it.each(named(PROVEN))('are all applied: %s', async (_name, each) => {
    expect(await (await run(each)).result()).toEqual(applied(each.length - 2));
  });

  it.each(named(DOUBTFUL))('are applied and parked: %s', async (_name, each) => {
    expect(await (await run(each)).result()).toEqual(SECOND_PARKED);
  });

  it.each(named([...RETRIES, ...GENERIC_RETRIES]))('are one event, and fire no alarm: %s', async (_name, each) => {
    const h = await run(each);

    expect(await h.result()).toEqual(applied(1));
    expect(new Set(h.outcomes).difference(new Set(['queued']))).toEqual(new Set(['processed', 'duplicate']));
  });

  it('are one event if they differ only in the signed timestamp of their body', async () => {
    const timestamp = { from: { json: ['sentAt'] }, unit: 's', toleranceSeconds: 300 } as const;
    const h = await oneSource((r) => ({
      provider: custom({ scheme: r.hmacScheme({ header: 'x-signature', timestamp }) })(r),
    }));

    await h.send(h.current, order('paid'));
    h.clock.advance(5000);
    await h.send(h.current, order('paid'));

    expect(await h.result()).toEqual(applied(1));
  });

  it("are one event if the source's id function gives them that ID", async () => {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), id: () => 'chosen' }));

    await h.send(h.current, order('paid'), order('refunded'));

    expect(await h.result()).toEqual(applied(1));
  });

  it("are compared if the source's id function keeps their ID", async () => {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), id: ({ id }: { id: string }) => id }));

    await h.send(h.current, order('paid'), order('refunded'));

    expect(await h.result()).toEqual(SECOND_PARKED);
  });

  it.each([
    ['hmac()', DOUBTFUL[0], true],
    ['a built-in preset', DOUBTFUL.at(-1), false],
  ])('are parked with an error that names uniqueIds only for a generic preset: %s', async (_name, each, isNamed) => {
    const [parked] = (await run(each ?? expect.fail())).parked();

    expect(parked?.eventId).toMatch(/\|[0-9a-f]{16}$/);
    expect(parked?.parked?.lastError?.message.includes('set uniqueIds: true')).toBe(isNamed);
  });
});

describe('a WhatsApp placeholder and its content', () => {
  it.each([
    ['follows by 90 seconds', PLACEHOLDER, 90, CONTENT, 2],
    ['follows by two seconds', PLACEHOLDER, 2, CONTENT, 1],
    ['came first', CONTENT, 90, PLACEHOLDER, 1],
  ])('are each applied at most once if the content %s', async (_name, first, wait, second, times) => {
    const h = await oneSource((r) => ({ provider: r.meta() }));

    await h.send(h.current, first);
    await h.current.pass(seconds(wait));
    await h.send(h.current, second, first, second);

    expect(await h.result()).toEqual(applied(times));
  });
});

it('an ordinary event and its duplicate need as many requests as in the previous release', async () => {
  async function requestsOf(release: 'previous' | 'current') {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP) }));
    const before = h.stage.calls.length;
    await h.send(h[release], order('paid'), order('paid'));
    return h.stage.calls.slice(before).map(({ name }) => name);
  }

  expect(await requestsOf('current')).toEqual(await requestsOf('previous'));
});

describe.each(['the previous release', '0.23.1'])('after %s applied the first delivery,', (release) => {
  async function upgrade([, preset, first, ...others]: Case) {
    const h = await oneSource((runtime) => ({ provider: preset(runtime) }));
    await h.send(release === '0.23.1' ? h.earlier() : h.previous, first ?? expect.fail());
    await h.send(h.current, ...others);
    return h.result();
  }

  it.each(named(RETRIES))('a retry is a duplicate: %s', async (_name, each) => {
    expect(await upgrade(each)).toEqual(applied(1));
  });

  it.each(named(DOUBTFUL.slice(0, 2)))('the second is parked at hmac(): %s', async (_name, each) => {
    expect(await upgrade(each)).toEqual(SECOND_PARKED);
  });

  it('an entry in another batch is a duplicate at hmac()', async () => {
    const [one, other] = [order('paid').body, { id: 1002, type: 'paid' }];

    expect(
      await upgrade(['', (r) => r.hmac({ ...SHOP, batch: '$' }), { body: [one] }, { body: [other, one] }]),
    ).toEqual(applied(2));
  });
});

it("a redriven placeholder leaves its failing content's row and steps alone", async () => {
  const api = { isDown: true, calls: 0 };
  const messages: Handler = async (event, work) => {
    await work.step('reply', async () => void api.calls++);
    return api.isDown ? Promise.reject(new Error('down')) : count(event, work);
  };
  const h = await oneSource((r) => ({ provider: r.meta(), on: { messages } }));
  const lost = h.redefine((r) => ({ provider: r.meta(), unhandled: 'park', on: { statuses: count } }));
  await h.send(lost, PLACEHOLDER).then(() => lost.pass(seconds(120)));
  await h.send(h.current, CONTENT);

  await h.run('dlq redrive --all --yes').then(h.current.work);
  api.isDown = false;

  expect([await h.result(), api.calls]).toEqual([applied(1), 1]);
});

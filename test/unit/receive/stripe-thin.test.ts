import Stripe from 'stripe';
import { describe, expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { epochMs, toIso } from '../../../lambda/core/time.ts';
import { type Handler, stripe } from '../../../lambda/oncehook.ts';
import { samples } from '../../../lambda/providers/samples/stripe.ts';
import { createReceiver, type Receiver } from '../../support/receiver.ts';

const DAY_MS = 86_400_000;
const SECRET = 'whsec_test-secret-1';
const note: Handler<never> = async (event, work) => work.emit('noted', { type: event.type });

const sources = defineSources({
  snapshot: { provider: stripe(), on: { 'invoice.paid': note } },
  thin: { provider: stripe(), on: { 'v1.invoice.paid': note } },
  queued: { provider: stripe(), on: { 'invoice.paid': note }, process: 'queued' },
});
const make = () => createReceiver(sources, { snapshot: [SECRET], thin: [SECRET], queued: [SECRET] }, 10_000);

function bodyOf(type: string, { clock }: Receiver, ageDays = 0, more: object = {}): string {
  const now = epochMs(clock.now() - ageDays * DAY_MS);
  return JSON.stringify({ ...samples.types[type]?.({ id: 'evt_1', type, now, iso: toIso(now) }, stripe()), ...more });
}
const outcomeOf = async (receiver: Receiver, source: string, body: string) =>
  (await receiver.sendSigned(source, { body })).headers['x-oncehook-outcome'];

describe('a Stripe thin event', () => {
  it('is applied by the handler of its own type', async () => {
    const receiver = await make();

    expect(await outcomeOf(receiver, 'thin', bodyOf('v1.invoice.paid', receiver))).toBe('processed');
  });

  it('that may be older than the deduplication window expires, like a snapshot event', async () => {
    const receiver = await make();

    expect(await outcomeOf(receiver, 'thin', bodyOf('v1.invoice.paid', receiver, 20))).toBe('expired');
    expect(await outcomeOf(receiver, 'snapshot', bodyOf('invoice.paid', receiver, 20))).toBe('expired');
  });

  it('of the other mode gets a 400', async () => {
    const receiver = await make();

    const live = bodyOf('v1.invoice.paid', receiver, 0, { livemode: true });

    expect((await receiver.sendSigned('thin', { body: live })).statusCode).toBe(400);
  });

  it("sample is parsed as a thin event by Stripe's SDK", async () => {
    const receiver = await make();
    const payload = bodyOf('v1.invoice.paid', receiver);
    const sdk = new Stripe('sk_test_never_used');
    const header = sdk.webhooks.generateTestHeaderString({ payload, secret: SECRET });

    expect(sdk.parseEventNotification(payload, header, SECRET)).toMatchObject({ id: 'evt_1', type: 'v1.invoice.paid' });
  });
});

describe('a Stripe event in the form (thin or snapshot) that has no handler', () => {
  it.each([
    ['snapshot', 'v1.invoice.paid'],
    ['thin', 'invoice.paid'],
    ['queued', 'v1.invoice.paid'],
  ])('is parked by the source "%s", which handles only the other form (event type: %s)', async (source, type) => {
    const receiver = await make();

    await receiver.sendSigned(source, { body: bodyOf(type, receiver) });
    await receiver.workAll();

    expect(receiver.parked()).toMatchObject([{ eventId: 'evt_1', types: [type], parked: { reason: 'no-handler' } }]);
    expect(await receiver.stage.items('outbox')).toEqual([]);
  });

  it('is ignored if the other form has no handler either', async () => {
    const receiver = await make();
    const body = bodyOf('v1.invoice.paid', receiver, 0, { type: 'v1.invoice.sent' });

    expect(await outcomeOf(receiver, 'thin', body)).toBe('ignored');
  });
});

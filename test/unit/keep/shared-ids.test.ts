/** A discard of an event that was parked without a claim must not stop another event with its ID. */
import { expect, it } from 'vitest';
import { toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { applied, count, oneSource } from '../../support/releases/one-source.ts';

const DISCARD = 'dlq discard --all --reason unwanted --yes';
const AT = toIso(createManualClock().now());

const deletion = (id: number) => ({
  body: { id },
  headers: { 'x-shopify-topic': 'products/delete', 'x-shopify-event-id': 'e', 'x-shopify-triggered-at': AT },
});

function anOutage() {
  let isDown = true;
  const handler: Handler = (event, work) => (isDown ? Promise.reject(new Error('down')) : count(event, work));
  function end(): void {
    isDown = false;
  }
  return { handler, end };
}

/** Product 1's deletion is parked without a handler, and then the deletion of `product` fails once under the same ID. */
async function aFailureAfterAPark(product: number) {
  const outage = anOutage();
  const h = await oneSource((r) => ({ provider: r.shopify(), on: { 'orders/paid': count }, unhandled: 'park' }));
  await h.send(h.current, deletion(1));
  const fixed = h.redefine((r) => ({ provider: r.shopify(), on: { '*': outage.handler } }));
  await h.send(fixed, deletion(product));
  outage.end();
  return { h, fixed };
}

it('leaves alone a failing event of the same type with another payload', async () => {
  const { h, fixed } = await aFailureAfterAPark(2);

  const { notes } = await h.run(DISCARD);

  expect(await h.result(fixed)).toEqual(applied(1));
  expect(notes).not.toContain('The discard stops that too');
});

it('stops a failing resend of the discarded event', async () => {
  const { h, fixed } = await aFailureAfterAPark(1);

  await h.run(DISCARD);

  expect(await h.result(fixed)).toEqual(applied(0));
});

it('does not announce that it stops an event of another type', async () => {
  const outage = anOutage();
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid: outage.handler }, unhandled: 'park' }));
  await h.send(h.current, ...['refunded', 'paid'].map((type) => ({ body: { id: 1001, type } })));
  outage.end();

  const { notes } = await h.run(DISCARD);

  expect(await h.result()).toEqual(applied(1));
  expect(notes).not.toContain('The discard stops that too');
});

const shopWith = (on: Record<string, Handler>) =>
  defineSources({ shop: { provider: hmac(SHOP), on, unhandled: 'park' } });
const fail: Handler = () => Promise.reject(new Error('down'));

it('leaves alone a failing event with another payload when history is off', async () => {
  const k = await aKeeper({ isOff: true });
  const handled: unknown[] = [];
  k.deploySources(shopWith({ other: fail }));
  await k.deliver('e1', 'paid', { n: 1 }).then(() => k.workAll());
  k.deploySources(shopWith({ paid: fail }));
  await k.deliver('e1', 'paid', { n: 2 });

  const { notes } = await k.run(DISCARD);
  k.deploySources(shopWith({ paid: async ({ body }) => void handled.push(body) }));
  await k.pass(5);

  expect(handled).toMatchObject([{ n: 2 }]);
  expect(notes).toContain('shares its ID with an event of another type or payload');
});

it('a complete erasure discards the row of a failed event whose handler was removed', async () => {
  const k = await aKeeper();
  k.deploySources(shopWith({ paid: fail }));
  await k.deliver('e1', 'paid');
  k.deploySources(shopWith({ other: fail }));
  await k.pass(5);
  expect(await k.json('dlq list')).toMatchObject([{ reason: 'no-handler' }]);

  const { code, notes } = await k.run('events erase shop e1 --complete --reason request --yes');

  expect([code, k.kept.size, await k.json('events show shop e1')]).toMatchObject([0, 0, [{ status: 'discarded' }]]);
  expect(notes).not.toContain('Waiting up to two minutes');
});

it("history's cleanup sends no second dead letter for a record that was set aside", async () => {
  const k = await aKeeper();
  k.deploySources(shopWith({ paid: async () => {} }));
  for (const type of ['refunded', 'paid']) await k.deliver('e1', type).then(() => k.workAll());

  await k.passDays(15);

  expect([k.kept.size, k.parked()]).toEqual([1, []]);
});

it('an event that takes the ID of one without a handler does not inherit its park', async () => {
  const k = await aKeeper();
  k.deploySources(shopWith({ paid: fail }));
  await k.deliver('e1', 'refunded').then(() => k.workAll());

  // Both arrive in one millisecond, so the failure is not newer than the park.
  await k.sendSigned('shop', { body: JSON.stringify({ id: 'e1', type: 'paid' }) });

  expect(await k.json('events list --status parked')).toMatchObject([{ type: 'refunded' }]);
  expect((await k.services.history?.read('shop#e1'))?.parkReason).toBeUndefined();
});

/** The commands tell the events of a built-in preset apart by their fingerprints. */
import { describe, expect, it } from 'vitest';
import { days, toIso } from '../../../lambda/core/time.ts';
import { broken, down } from '../../support/history/a-shared-id.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { applied, count, oneSource } from '../../support/releases/one-source.ts';

const DISCARD = 'dlq discard --reason test --yes';

describe("two of Shopify's events with one ID", () => {
  const at = toIso(createManualClock().now());
  const deletion = (id: number, more = {}) => ({
    body: { id, ...more },
    headers: { 'x-shopify-topic': 'products/delete', 'x-shopify-event-id': 'e', 'x-shopify-triggered-at': at },
  });

  async function parked(...products: number[]) {
    const h = await oneSource((r) => ({ provider: r.shopify(), on: { '*': count } }));
    const before = h.redefine((r) => ({ provider: r.shopify(), on: { 'orders/paid': count }, unhandled: 'park' }));
    await h.send(before, ...products.map((id) => deletion(id)));
    return h;
  }

  it('are both applied, and each keeps one record', async () => {
    const h = await parked(1, 2);

    for (const _ of [1, 2]) await h.run('dlq redrive --all --yes').then(() => h.result());

    expect(await h.result()).toEqual(applied(2));
    expect(await h.json('events list')).toMatchObject([{ status: 'processed' }, { status: 'processed' }]);
  });

  it('are discarded separately', async () => {
    const h = await parked(1, 2);

    await h.run(`${DISCARD} --all --max 1`);
    await h.run('dlq redrive --all --yes');

    expect(await h.result()).toEqual(applied(1));
  });

  it('are one event if their fingerprints are equal, so a discard stops a resend with other bytes', async () => {
    const h = await parked(1);
    await h.send(
      h.redefine((r) => ({ provider: r.shopify(), on: { '*': down } })),
      deletion(1, { note: 'changed' }),
    );

    await h.run(`${DISCARD} --all`);

    expect(await h.result()).toEqual(applied(0));
  });

  it('need no --process-ambiguous after they have expired', async () => {
    const h = await parked(1, 2);
    h.clock.advance(days(20));

    for (const _ of [1, 2, 3]) await h.run('dlq redrive --all --process-expired --yes').then(() => h.result());

    expect(await h.result()).toEqual(applied(2));
  });

  it('are not confused by part of their ID, if only the second one has failed', async () => {
    const h = await parked();
    await h.send(h.current, deletion(1));
    await h.send(
      h.redefine((r) => ({ provider: r.shopify(), on: { '*': broken } })),
      deletion(2),
    );

    const { code, notes } = await h.run('inbox show shop e');

    expect([code, notes]).toEqual([1, expect.stringContaining('may be a second event')]);
  });

  it.each(['shop e', 'e'])('are not confused by `events show %s`, if only the second one is left', async (id) => {
    const h = await parked();
    // This topic gives the only event an ID of the second form, as after the first event has expired.
    const { body, headers } = deletion(2);
    await h.send(h.current, { body, headers: { ...headers, 'x-shopify-topic': '0123456789abcdef' } });

    const { code, notes } = await h.run(`events show ${id}`);

    expect([code, notes]).toEqual([1, expect.stringContaining('may be a second event')]);
    expect((await h.run(`events show ${id}|0123456789abcdef`)).code).toBe(0);
  });
});

describe("two members' WhatsApp receipts for one message", () => {
  const timestamp = `${Math.floor(createManualClock().now() / 1000)}`;
  const receipt = (member: string) => {
    const statuses = [{ id: 'wamid.A', status: 'read', timestamp, participant_recipient_id: member }];
    return { body: { entry: [{ id: '1', changes: [{ field: 'messages', value: { statuses } }] }] } };
  };

  async function parked() {
    const h = await oneSource((r) => ({ provider: r.meta() }));
    const before = h.redefine((r) => ({ provider: r.meta(), on: { other: count }, unhandled: 'park' }));
    await h.send(before, receipt('1'), receipt('2'));
    return h;
  }

  it('are both applied, and each keeps one record', async () => {
    const h = await parked();

    for (const _ of [1, 2]) await h.run('dlq redrive --all --yes').then(() => h.result());

    expect(await h.result()).toEqual(applied(2));
    expect(await h.json('events list')).toMatchObject([{ status: 'processed' }, { status: 'processed' }]);
  });

  it('are discarded separately', async () => {
    const h = await parked();

    await h.run(`${DISCARD} --all --max 1`);
    await h.run('dlq redrive --all --yes');

    expect(await h.result()).toEqual(applied(1));
  });
});

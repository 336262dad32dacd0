/** An event in which a generic preset finds no ID or no type is kept until someone has corrected the preset. */
import { describe, expect, it } from 'vitest';
import type { HmacOptions } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { applied, count, type Definition, oneSource } from '../../support/releases/one-source.ts';

const shop =
  (options: Partial<HmacOptions>): Definition =>
  (r) => ({ provider: r.hmac({ ...SHOP, ...options }), on: { paid: count } });

describe.each<[string, Partial<HmacOptions>, (event: object) => object]>([
  ['an event', {}, (event) => event],
  ["a batch's entry", { batch: '$' }, (event) => [event]],
])('%s with a misspelled ID path', (_name, options, bodyOf) => {
  const sent = (attempt: number) => ({ body: bodyOf({ id: 'e1', type: 'paid', attempt }) });
  const misspelled = shop({ ...options, id: '$.eventId' });

  it('is parked, also after a redrive', async () => {
    const h = await oneSource(misspelled);

    await h.send(h.current, sent(1));
    await h.run('dlq redrive --all --yes');

    expect(await h.result()).toEqual({ applied: 0, parked: ['permanent'] });
    expect(h.parked()[0]?.parked?.lastError?.name).toBe('MissingId');
  });

  it('is applied once under its real ID after the path is corrected', async () => {
    const h = await oneSource(misspelled);
    await h.send(h.current, sent(1), sent(1));
    const corrected = h.redefine(shop(options));

    for (const _copy of [1, 2]) await h.run('dlq redrive --all --yes').then(corrected.work);
    await h.send(corrected, sent(1));

    expect([await h.result(corrected), await h.balances()]).toEqual([applied(1), { e1: 1 }]);
    expect(await h.json('events list --status parked')).toEqual([]);
  });

  it("is applied by a redrive once the list ends with 'body-hash'", async () => {
    const h = await oneSource(misspelled);
    await h.send(h.current, sent(1));

    await h.run('dlq redrive --all --yes');

    expect(await h.result(h.redefine(shop({ ...options, id: ['$.eventId', 'body-hash'] })))).toEqual(applied(1));
  });

  it('is a duplicate if 0.23.1 applied it under its hash', async () => {
    const h = await oneSource(misspelled);

    await h.send(h.earlier(), sent(1));
    await h.send(h.current, sent(1));

    expect(await h.result()).toEqual(applied(1));
  });
});

describe('an event whose type a generic preset does not find', () => {
  const sent = { body: { id: 'e1', event: 'paid' } };

  it.each<[string, Definition]>([
    ['hmac()', shop({})],
    ['svix()', (r) => ({ provider: r.svix(), on: { paid: count } })],
    ['standardWebhooks()', (r) => ({ provider: r.standardWebhooks(), on: { paid: count } })],
  ])('is parked by %s', async (_name, define) => {
    const h = await oneSource(define);

    await h.send(h.current, sent);

    expect(await h.result()).toEqual({ applied: 0, parked: ['no-handler'] });
    expect(h.parked()[0]?.parked?.lastError?.name).toBe('MissingType');
  });

  it('is applied once if it is resent and discarded, as its error says', async () => {
    const h = await oneSource(shop({}));
    await h.send(h.current, sent);
    const corrected = h.redefine(shop({ type: '$.event' }));

    await h.send(corrected, sent);
    await h.run('dlq discard --all --reason resent --yes');
    await h.send(corrected, sent);

    expect(await h.result(corrected)).toEqual(applied(1));
  });

  it.each<[string, Definition, number]>([
    ['ignored with another defaultType', shop({ defaultType: 'ping' }), 0],
    ['applied by a handler for event', (r) => ({ provider: r.svix(), on: { event: count } }), 1],
  ])('is %s', async (_name, define, times) => {
    const h = await oneSource(define);

    await h.send(h.current, sent);

    expect(await h.result()).toEqual(applied(times));
  });
});

import { describe, expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { type Handler, stripe } from '../../../lambda/oncehook.ts';
import { createReceiver } from '../../support/receiver.ts';

const note: Handler<never> = async () => undefined;
const LIVE_SECRET = 'whsec_live-secret-of-tests';
const TEST_SECRET = 'whsec_test-secret-of-tests';

const sources = defineSources({
  default: { provider: stripe(), on: { 'invoice.paid': note } },
  test: { provider: stripe({ mode: 'test' }), on: { 'invoice.paid': note } },
  live: { provider: stripe({ mode: 'live' }), on: { 'invoice.paid': note } },
  both: { provider: stripe({ mode: 'both' }), on: { 'invoice.paid': note } },
});
const secrets = Object.fromEntries([...sources.keys()].map((name) => [name, [LIVE_SECRET, TEST_SECRET]]));

const event = (id: string, livemode: unknown): string => JSON.stringify({ id, type: 'invoice.paid', livemode });

describe('a Stripe source', () => {
  it.each([
    ['default', false, 200],
    ['default', true, 400],
    ['test', false, 200],
    ['test', true, 400],
    ['live', true, 200],
    ['live', false, 400],
    ['both', true, 200],
    ['both', false, 200],
  ])('in mode %s responds to an event whose livemode is %s with %i', async (source, livemode, status) => {
    const receiver = await createReceiver(sources, secrets);

    const response = await receiver.sendSigned(source, { body: event('evt_1', livemode) });

    expect(response.statusCode).toBe(status);
    expect(await receiver.stage.items('inbox')).toHaveLength(status === 200 ? 1 : 0);
  });

  it('in live mode rejects a test event signed with the live secret, and gives the reason only in the log', async () => {
    const receiver = await createReceiver(sources, secrets);

    const response = await receiver.sendSigned('live', { body: event('evt_1', false), secret: LIVE_SECRET });

    expect(response.body).toBe('{"outcome":"malformed"}');
    expect(receiver.rejections).toEqual([
      {
        kind: 'malformed',
        reason: 'livemode is false, but this source accepts only live events; check the mode option of stripe()',
      },
    ]);
    expect(receiver.stage.calls).toEqual([]);
  });

  it('in live mode rejects an event whose livemode is not the boolean true', async () => {
    const receiver = await createReceiver(sources, secrets);

    for (const livemode of ['true', 1, null, {}]) {
      expect((await receiver.sendSigned('live', { body: event('evt_1', livemode) })).statusCode).toBe(400);
    }
  });

  it('for test mode and another for live mode treat the same event ID as two events', async () => {
    const receiver = await createReceiver(sources, secrets);

    await receiver.sendSigned('test', { body: event('evt_1', false) });
    await receiver.sendSigned('live', { body: event('evt_1', true) });

    expect(receiver.outcomes.map(({ kind }) => kind)).toEqual(['processed', 'processed']);
    expect((await receiver.stage.items('inbox')).map((row) => row['id'])).toEqual(['test#evt_1', 'live#evt_1']);
  });

  it('accepts an event without livemode', async () => {
    const receiver = await createReceiver(sources, secrets);

    expect((await receiver.sendSigned('live', { body: event('evt_1', undefined) })).statusCode).toBe(200);
  });

  it('throws for an unknown mode', () => {
    expect(() => Reflect.apply(stripe, undefined, [{ mode: 'prod' }])).toThrow(
      /mode to be 'test' or 'live' or 'both', got "prod"/,
    );
  });
});

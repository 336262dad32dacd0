import { describe, expect, it } from 'vitest';
import { gocardless, twilio } from '../../../../lambda/oncehook.ts';
import { aForwarder, failing } from '../../../support/flows/a-forwarder.ts';

const EVENT = { id: 'evt_1', type: 'invoice.paid' };

describe("the provider's query string", () => {
  it.each([
    ['tenant=acme', '', ['query-dropped']],
    ['tenant=acme', '?tenant=other', ['query-dropped']],
    ['tenant=acme&region=eu', '?region=eu&tenant=acme', undefined],
    ['', '?tenant=acme', undefined],
    ['', '', undefined],
  ])(
    '%j, if the forwarding URL has the query %j, causes the warnings %j, also after a retry',
    async (query, search, warnings) => {
      const { receiver } = await aForwarder(failing(500), { url: (url) => url + search });

      await receiver.send('shop', EVENT, { query });
      const last = (await receiver.drain()).at(-1);

      expect([last?.outcome, last?.warnings]).toEqual(['processed', warnings]);
    },
  );

  it.each([2, 101])('gives a warning for each of %i events in a batch', async (length) => {
    const options = { signature: 'standard-webhooks' } as const;
    const { receiver } = await aForwarder(undefined, { provider: gocardless(), options });
    const events = Array.from({ length }, (_, index) => ({ id: `EV${index}`, resource_type: 'payments' }));

    await receiver.send('shop', { events }, { query: 'tenant=acme' });
    const outcomes = await receiver.drain();

    expect(outcomes.filter(({ warnings }) => warnings?.includes('query-dropped'))).toHaveLength(length);
  });

  it("gives no warning for Twilio's body hash, which is part of its signature", async () => {
    const { receiver } = await aForwarder(undefined, { provider: twilio() });

    await receiver.send('shop', { EventType: 'onMessageAdded' }, { query: `bodySHA256=${'a'.repeat(64)}` });

    expect((await receiver.drain()).map(({ outcome, warnings }) => [outcome, warnings])).toEqual([
      ['processed', undefined],
    ]);
  });
});

import { describe, expect, it } from 'vitest';
import { createBuses } from '../../../../lambda/extensions/publish/adapters/buses.ts';
import { createTargets } from '../../../../lambda/extensions/publish/adapters/targets.ts';
import { buildPublication } from '../../../../lambda/extensions/publish/build-publication.ts';
import { type EventEntry, publish, type WebhookEvent } from '../../../../lambda/oncehook.ts';
import { anEvent } from '../../../support/events.ts';
import { aTenantWorker, type Order, tenantSources } from '../../../support/flows/a-tenant-worker.ts';
import { createManualClock } from '../../../support/manual-clock.ts';

/** A worker whose sources publish to a bus and a FIFO queue, with the requests that those got. */
async function publishing(paid: EventEntry<Order>) {
  const entries: Readonly<Record<string, unknown>>[] = [];
  const messages: Readonly<Record<string, unknown>>[] = [];
  const bus = async ({ input }: { readonly input: { readonly Entries?: typeof entries } }) => {
    entries.push(...(input.Entries ?? []));
    return { Entries: [{ EventId: 'b1' }] };
  };
  const queue = async ({ input }: { readonly input: (typeof messages)[number] }) => ({
    MessageId: String(messages.push(input)),
  });
  const clock = createManualClock();
  const config = { bus: { bus: 'orders' }, fifo: { queue: 'ledger.fifo' } };
  const targets = createTargets(config, { send: queue as never }, createBuses({ send: bus as never }, clock), clock);
  return { ...(await aTenantWorker(tenantSources({ on: { paid } }), { targets })), entries, messages };
}

describe("publishing a tenant's event", () => {
  it('names the plain source, and the tenant beside it', async () => {
    const { run, entries, messages } = await publishing(publish(['bus', 'fifo']));

    for (const source of ['shop/acme', 'shop/bolt']) await run(source, '1001');

    const Resources = [expect.stringMatching(/^oncehook:\w{64}$/), 'oncehook:event:1001', 'oncehook:tenant:acme'];
    expect(entries[0]).toMatchObject({ Source: 'shop', Resources });
    expect(messages[0]).toMatchObject({
      MessageAttributes: { source: { StringValue: 'shop' }, tenant: { StringValue: 'acme' } },
    });
    expect(messages[0]?.['MessageDeduplicationId']).not.toBe(messages[1]?.['MessageDeduplicationId']);
  });

  it('uses a FIFO group that neither another tenant nor a source without tenants can name', async () => {
    const { run, messages } = await publishing(publish<Order>('fifo', { group: ({ body }) => body.order }));
    const groups = () => messages.map((message) => String(message['MessageGroupId']));

    for (const source of ['shop/acme', 'market/acme', 'shop/bolt', 'plain']) await run(source, 'e1');
    for (const source of ['shop/bolt', 'plain']) await run(source, 'e2', { order: groups()[0] ?? '' });

    expect(groups().map((group) => groups().indexOf(group))).toEqual([0, 0, 2, 3, 4, 5]);
    expect(groups()[3]).toBe('o7');
  });

  it("with order locks and advances only that tenant's resource", async () => {
    const { run, receiver } = await publishing({
      handle: publish('bus'),
      order: { resource: ({ body }) => body.order, sequence: ({ body }) => body.version },
    });

    const outcomes = [await run('shop/acme', 'e1', { version: 7 }), await run('shop/bolt', 'e1', { version: 1 })];

    expect(outcomes).toEqual(['processed', 'processed']);
    expect((await receiver.stage.items('sequences')).map(({ resource }) => resource).toSorted()).toEqual([
      'lock:shop/acme#o7',
      'lock:shop/bolt#o7',
      'shop/acme#o7',
      'shop/bolt#o7',
    ]);
  });
});

it.each(['shop/acme#1001#1', 'repair:fix:shop/acme#1001#1'])(
  'the message %s is published with the source, tenant and ID of its event',
  async (id) => {
    const name = { id, topic: 'order.paid', group: undefined };
    const claim = { event: anEvent({ source: 'outbox:', eventId: id }), generation: 1 };
    const given = { source: 'outbox:', tenant: 'acme', id, type: name.topic } as WebhookEvent<never>;

    const publication = await buildPublication(claim, given, { message: name }, { body: () => ({}) });

    expect(publication).toMatchObject({ source: 'shop', tenant: 'acme', eventId: '1001' });
  },
);

/** Two tenants, each correctly signed, send what would collide if they shared their keys. */
import { describe, expect, it } from 'vitest';
import {
  defineSources,
  type EventEntry,
  type Handler,
  hmac,
  type IdentifiableEvent,
} from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createReceiver } from '../../../support/receiver.ts';

interface Body {
  readonly version: number;
}

interface Case {
  readonly on?: EventEntry<Body>;
  readonly id?: (event: IdentifiableEvent) => string;
  /** What the second tenant sends differently. */
  readonly second?: object;
}

const nothing: Handler<Body> = async () => {};
const id = ({ tenant, id }: IdentifiableEvent): string => `${tenant}-${id}`;

async function twoTenants({ on = nothing, second, ...options }: Case, process: 'inline' | 'queued') {
  const findTenant = (name: string) => ({ id: name, secrets: [`secret-of-${name}`] });
  const shop = { provider: hmac(SHOP), findTenant, on: { paid: on }, process, ...options };
  const receiver = await createReceiver(defineSources({ shop }), {});
  for (const [name, more] of Object.entries({ acme: {}, bolt: second })) {
    const body = JSON.stringify({ id: '1001', type: 'paid', version: 7, ...more });
    await receiver.sendSigned(`shop/${name}`, { body, secret: `secret-of-${name}` });
    await receiver.workAll();
  }
  return receiver;
}

describe.each(['inline', 'queued'] as const)('with process: %s', (process) => {
  it.each<[string, Case]>([
    ['the same event', {}],
    ['the same ID in different bodies', { second: { shop: 'bolt' } }],
    ['the same ID to an id function', { id: ({ id }) => `order-${id}` }],
    [
      'the same resource, at versions 7 and 1',
      {
        id,
        on: { handle: nothing, order: { resource: () => 'o7', sequence: ({ body }) => body.version } },
        second: { version: 1 },
      },
    ],
    [
      'the same name to alsoOnce',
      {
        id,
        on: async (_, work) => {
          work.alsoOnce('order-o9');
          work.emit('paid', {});
        },
      },
    ],
  ])('two tenants that send %s are both processed, without a warning', async (_, given) => {
    const receiver = await twoTenants(given, process);

    expect([receiver.finalOutcomes().map(({ kind }) => kind), receiver.warnings]).toEqual([
      ['processed', 'processed'],
      [],
    ]);
  });
});

it("a source's id function gets the plain source and the tenant", async () => {
  const receiver = await twoTenants({ id: ({ source, tenant }) => `${source} of ${tenant}` }, 'inline');

  expect(receiver.finalOutcomes().map(({ eventId }) => eventId)).toEqual(['shop of acme', 'shop of bolt']);
});

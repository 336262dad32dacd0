import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type AnyPreset,
  adyen,
  gocardless,
  hmac,
  hubspot,
  meta,
  microsoftGraph,
  sendgrid,
  twilio,
} from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { eventsIn, sourceOf } from '../../support/providers/delivery.ts';
import { factories } from '../../support/providers/factories.ts';
import { receiverOf } from './a-source.ts';

interface BatchProvider {
  readonly preset: AnyPreset;
  readonly wrap: (entries: readonly unknown[]) => unknown;
  /** Returns the variants of a batch entry that holds one event, with and without an ID. `n` makes the entry unique. */
  readonly entries: (type: string, n: string) => readonly unknown[];
}

const asIs = (entries: readonly unknown[]): unknown => entries;

const PROVIDERS: readonly BatchProvider[] = [
  {
    preset: adyen(),
    wrap: (entries) => ({ notificationItems: entries.map((item) => ({ NotificationRequestItem: item })) }),
    entries: (eventCode, n) => [
      { eventCode, pspReference: n, success: 'true' },
      { eventCode, n },
    ],
  },
  {
    preset: gocardless(),
    wrap: (events) => ({ events }),
    entries: (resource_type, n) => [
      { resource_type, id: n },
      { resource_type, n },
    ],
  },
  {
    preset: hmac({ ...SHOP, id: ['$.id', 'body-hash'], batch: '$' }),
    wrap: asIs,
    entries: (type, n) => [
      { type, id: n },
      { type, n },
    ],
  },
  {
    preset: hubspot(),
    wrap: asIs,
    entries: (subscriptionType, n) => [
      { subscriptionType, portalId: 1, subscriptionId: 1, eventId: n, occurredAt: 0 },
      { subscriptionType, n },
    ],
  },
  {
    preset: meta(),
    wrap: (entry) => ({ entry }),
    entries: (field, n) => [
      { changes: [{ field, value: { messages: [{ id: n }] } }] },
      { changes: [{ field, value: { statuses: [{ id: n, status: 'read' }] } }] },
      { id: n, time: 1, changes: [{ field, value: {} }] },
      { id: n, field, value: {} },
      { messaging: [{ [field]: { n } }] },
      { standby: [{ [field]: { n } }] },
    ],
  },
  // These entries all have an ID or an etag, because an entry with neither is deliberately a new event in every
  // delivery.
  {
    preset: microsoftGraph(),
    wrap: (value) => ({ value }),
    entries: (changeType, n) => [
      { changeType, id: n },
      { changeType, subscriptionId: 's', resource: 'r', resourceData: { '@odata.etag': n } },
    ],
  },
  {
    preset: sendgrid(),
    wrap: asIs,
    entries: (event, n) => [
      { event, sg_event_id: n },
      { event, n },
    ],
  },
  {
    preset: twilio(),
    wrap: asIs,
    entries: (type, n) => [
      { type: `com.twilio.${type}`, id: n },
      { type, n },
    ],
  },
];

const HANDLED = ['handled', 'messaging.handled', 'standby.handled', 'com.twilio.handled'];
const UNUSABLE = [null, 7, 'text', [], {}, { unknown: [{}] }];
const SEED = 17;

const plan = fc.record({
  expected: fc.constantFrom('handled', 'ignored', 'unusable'),
  form: fc.nat(),
  group: fc.nat(3),
});

it('the batch property tests cover every preset that supports batches', () => {
  const batching = [...factories].filter(([name, factory]) => name === 'hmac' || factory().batch !== undefined);

  expect(PROVIDERS.map(({ preset }) => preset.name)).toEqual(batching.map(([name]) => name));
});

describe.each(PROVIDERS)('a batch of $preset.name', ({ preset, wrap, entries }) => {
  const batches = (minLength: number, maxLength: number) =>
    fc.array(plan, { minLength, maxLength }).map((plans) =>
      plans.map(({ expected, form, group }, n) => {
        const forms = expected === 'unusable' ? UNUSABLE : entries(expected, `entry-${n}`);
        return { expected, group, name: `entry-${n}`, entry: forms[form % forms.length] };
      }),
    );
  const nameIn = (body: unknown) => /entry-\d+/.exec(JSON.stringify(body))?.[0];

  // More than 100 entries are queued whole and split by the worker.
  it.each([
    [1, 8, 15],
    [101, 105, 1],
  ])('with %i to %i entries accounts for every entry as applied, parked or ignored', async (least, most, numRuns) => {
    // Use one signature scheme for every preset, because some providers' own schemes cannot sign malformed entries.
    const provider = { ...preset, scheme: hmac(SHOP).scheme };
    const property = fc.asyncProperty(batches(least, most), async (batch) => {
      const { deliver, handled, receiver } = await receiverOf(provider, HANDLED);
      const named = (expected: string) => batch.filter((one) => one.expected === expected).map(({ name }) => name);

      const response = await deliver(wrap(batch.map(({ entry }) => entry)));

      expect(response.statusCode).toBe(200);
      expect(handled.map(({ body }) => nameIn(body)).sort()).toEqual(named('handled').sort());
      expect(receiver.finalOutcomes().filter(({ kind }) => kind === 'ignored')).toHaveLength(named('ignored').length);
      expect(Number.parseInt(receiver.parked()[0]?.parked?.lastError?.message ?? '0', 10)).toBe(
        named('unusable').length,
      );
    });

    await fc.assert(property, { seed: SEED, numRuns });
  });

  it('keeps the ID of each entry however the entries are regrouped', async () => {
    const source = sourceOf(preset);
    const idsIn = (batch: readonly { readonly entry: unknown }[]) =>
      eventsIn(source, { body: wrap(batch.map(({ entry }) => entry)) }).map(
        ({ body, eventId }) => [nameIn(body), eventId] as const,
      );
    const property = fc.property(batches(1, 12), (batch) => {
      const together = new Map(idsIn(batch));
      const groups = [...Map.groupBy(batch.toReversed(), ({ group }) => group).values()];

      expect(new Map(groups.flatMap(idsIn))).toEqual(together);
      expect(new Set(together.values()).size).toBe(batch.filter(({ expected }) => expected !== 'unusable').length);
    });

    await fc.assert(property, { seed: SEED, numRuns: 50 });
  });
});

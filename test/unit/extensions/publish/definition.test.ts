import type { Stripe } from 'stripe';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { describeEntry } from '../../../../lambda/authoring/describe-entry.ts';
import { encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { defineSources, hours, onceConsumer, publish, slack, stripe } from '../../../../lambda/oncehook.ts';
import { attempt, attemptMessage } from '../../../../lambda/testing.ts';
import { testReceiver } from '../../../../packages/local/testing/test-receiver.ts';

const define = (options: object) =>
  defineSources({ a: { provider: stripe(), on: { '*': publish('orders') }, ...options } });

describe('the description of an entry', () => {
  it('lists the targets of each source and of the consumer once', () => {
    const sources = defineSources({
      a: { provider: stripe(), on: { '*': publish('orders'), x: { handle: publish(['orders', 'audit']) } } },
      b: { provider: stripe(), on: { '*': async () => {} } },
    });
    const consumer = onceConsumer({ paid: publish('ledger'), sent: async () => {} });

    expect(describeEntry({ sources, consumer })).toMatchObject({
      sources: [{ publishesTo: ['orders', 'audit'] }, { publishesTo: undefined }],
      consumerPublishesTo: ['ledger'],
    });
    expect(describeEntry({ sources, consumer: onceConsumer(publish('all')) })).toMatchObject({
      consumerPublishesTo: ['all'],
    });
  });

  it("leaves a preset's secret fields out of the template", () => {
    const sources = define({ provider: slack() });

    expect([...sources.values()].map(encodeSource).join()).not.toContain('secretFields');
  });
});

it.each([
  [{}, hours(20)],
  [{ retryFor: hours(1) }, hours(1)],
  [{ onFailure: 'ask-provider' }, undefined],
])('a source with %j stays inline, and retries for %s ms', (options, retryFor) => {
  const source = define(options).get('a');

  expect([source?.process, source?.rules.get('*')?.retryFor]).toEqual(['inline', retryFor]);
});

it.each<[string, () => unknown, RegExp]>([
  ['no target', () => publish([]), /takes a key/],
  ['an ARN', () => publish('arn:aws:events:us-east-1:123456789012:event-bus/x'), /takes a key/],
  ['a name of 41 characters', () => publish('x'.repeat(41)), /takes a key/],
  ['two names without a list', () => publish('a', 'b' as never), /as a list/],
  ['an unknown option', () => publish('a', { bdy: () => 1 } as never), /bdy/],
  ['a constant group', () => publish('a', { group: 'x' as never }), /group/],
  ['a repair', () => define({ repairs: { fix: { '*': publish('a') } } }), /a repair cannot publish/],
  [
    'order with serialize',
    () =>
      define({
        on: { '*': { handle: publish('a'), order: { resource: String, sequence: String }, serialize: String } },
      }),
    /both `order` and `serialize`/,
  ],
])('rejects %s', (_, declare, message) => {
  expect(declare).toThrow(message);
});

it('accepts a name of 40 characters', () => {
  expect(() => publish('x'.repeat(40))).not.toThrow();
});

it('parks the event or message if another function calls it', async () => {
  const handler = publish('orders');

  const attempts = [
    await attempt((event, work) => handler(event, work), { body: {} }),
    await attemptMessage(
      onceConsumer((message, work) => handler(message, work)),
      { payload: {} },
    ),
  ];

  for (const { outcome, error } of attempts)
    expect(`${outcome} ${error}`).toMatch(/^permanent .*cannot be called from/);
});

it('testReceiver rejects a target that it was not given', async () => {
  await expect(testReceiver({ sources: define({}), targets: { order: 'bus' } })).rejects.toThrow(
    'unknown target "orders"',
  );
  await expect(testReceiver({ sources: define({}), targets: { orders: 'sns' as never } })).rejects.toThrow(
    "'bus', 'queue'",
  );
});

it("the options' event has the body type of its preset, schema or type argument", () => {
  const typed = publish<{ readonly id: string }>('orders', { group: ({ body }) => body.id });

  const sources = defineSources({
    typed: {
      provider: stripe<Stripe.Event>(),
      on: {
        '*': publish('orders'),
        'invoice.paid': publish('orders', {
          body: ({ body }) => expectTypeOf(body.data.object).toEqualTypeOf<Stripe.Invoice>(),
        }),
      },
    },
    plain: {
      provider: stripe(),
      on: {
        a: typed,
        b: { handle: typed, schema: v.object({ id: v.string() }) },
        c: publish('orders', { body: ({ id }) => id }),
      },
    },
  });
  const consumer = onceConsumer({ a: publish('orders', { group: ({ id }) => id }), b: publish('orders') });

  expect(describeEntry({ sources, consumer })).toMatchObject({ consumerPublishesTo: ['orders'] });
  expect(onceConsumer(typed).handle).toBe(typed);
});

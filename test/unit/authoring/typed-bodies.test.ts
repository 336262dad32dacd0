import type { EmitterWebhookEvent } from '@octokit/webhooks';
import type { Stripe } from 'stripe';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  defineSources,
  github,
  type Handler,
  shopify,
  standardWebhooks,
  standardWebhooksV1a,
  stripe,
  svix,
} from '../../../lambda/oncehook.ts';

const paid: Handler<Stripe.InvoicePaidEvent> = async () => {};
const untyped: Handler = async () => {};

describe('a preset with SDK types', () => {
  it('types inline Stripe handlers by exact and wildcard key', () => {
    defineSources({
      stripe: {
        provider: stripe<Stripe.Event>(),
        on: {
          'invoice.paid': async ({ body }) => void expectTypeOf(body.type).toEqualTypeOf<'invoice.paid'>(),
          'customer.subscription.*': {
            order: { resource: ({ body }) => body.data.object.id, sequence: ({ body }) => body.created },
            handle: async ({ body }) => void expectTypeOf(body.data.object.object).toEqualTypeOf<'subscription'>(),
          },
          '*': async ({ body }) => void expectTypeOf(body.type).toEqualTypeOf<Stripe.Event['type']>(),
        },
      },
    });
  });

  it('types GitHub handlers by name and action, beside an untyped source', () => {
    defineSources({
      github: {
        provider: github<EmitterWebhookEvent>(),
        id: (event) => event.id,
        on: {
          push: async ({ body }) => void expectTypeOf(body.ref).toBeString(),
          'issues.opened': async ({ body }) => void expectTypeOf(body.action).toEqualTypeOf<'opened'>(),
          'star.*': async ({ body }) => void expectTypeOf(body.action).toEqualTypeOf<'created' | 'deleted'>(),
          ping: untyped,
        },
      },
      inline: { provider: stripe(), on: { own: async ({ body }) => void expectTypeOf(body).toBeUnknown() } },
      other: { provider: stripe(), on: { own: async ({ body }) => void expectTypeOf(body).toBeUnknown(), paid } },
    });
  });

  it('types Svix and Standard Webhooks handlers, also where one member of the union has several types', () => {
    type Event = { type: 'user.created' | 'user.updated'; name: string } | { type: 'user.deleted'; deleted: true };

    defineSources({
      clerk: {
        provider: svix<Event>(),
        on: { 'user.updated': async ({ body }) => void expectTypeOf(body.name).toBeString() },
      },
      own: {
        provider: standardWebhooks<Event>(),
        on: { 'user.deleted': async ({ body }) => void expectTypeOf(body.deleted).toEqualTypeOf<true>() },
      },
      keyed: {
        provider: standardWebhooksV1a<Event>(),
        on: { 'user.*': async ({ body }) => void expectTypeOf(body).toEqualTypeOf<Event>() },
      },
      plain: { provider: svix(), on: { anything: untyped } },
    });
    // @ts-expect-error: the union has no such type
    expect(defineSources({ clerk: { provider: svix<Event>(), on: { 'user.craeted': untyped } } }).size).toBe(1);
  });

  it("gives a handler its schema's output", () => {
    defineSources({
      stripe: {
        provider: stripe<Stripe.Event>(),
        on: {
          'invoice.paid': paid,
          'charge.failed': {
            schema: v.object({ id: v.string() }),
            handle: async ({ body }) => void expectTypeOf(body).toEqualTypeOf<{ id: string }>(),
          },
        },
      },
    });
  });

  it('rejects a handler under the wrong key, and a misspelt key', () => {
    const provider = stripe<Stripe.Event>();

    // @ts-expect-error the handler expects another event type
    defineSources({ s: { provider, on: { 'customer.deleted': paid } } });
    // @ts-expect-error the wildcard matches more types than the handler accepts
    defineSources({ s: { provider, on: { 'invoice.*': paid } } });
    // @ts-expect-error Stripe has no such event type
    defineSources({ s: { provider, on: { 'invoice.paid': paid, 'invoice.payed': paid } } });
  });
});

it("a source's on option accepts computed event types spread beside literal ones", () => {
  const check: Handler<{ number: number }> = async () => {};
  const install: Handler<{ installation: object }> = async () => {};
  const computed = Object.fromEntries(['opened', 'edited'].map((action) => [`pull_request.${action}`, check]));

  const sources = defineSources({
    named: { provider: github(), on: { ...computed, installation: install } },
  });
  defineSources({
    inline: { provider: github(), on: { ...computed, installation: async (event) => ({ id: event.id }) } },
  });
  defineSources({
    direct: {
      provider: github(),
      on: { ...Object.fromEntries(['a'].map((action) => [action, { handle: check }])), installation: install },
    },
  });

  expect(sources.get('named')?.rules.size).toBe(3);
});

describe('a preset that only suggests event types', () => {
  it('types the parameters of an inline handler', () => {
    defineSources({
      shop: {
        provider: shopify(),
        on: { 'orders/paid': async (event) => void expectTypeOf(event.body).toBeUnknown() },
      },
    });
  });

  it("types an inline handler's body by its schema", () => {
    const schema = v.object({ total: v.number() });

    defineSources({
      shop: {
        provider: shopify(),
        on: { 'orders/paid': { schema, handle: async (event) => void expectTypeOf(event.body.total).toBeNumber() } },
      },
    });
  });
});

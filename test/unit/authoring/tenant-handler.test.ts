import type { Stripe } from 'stripe';
import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  defineSources,
  type FindTenant,
  github,
  type Handler,
  stripe,
  type TenantEvent,
  type TenantHandler,
} from '../../../lambda/oncehook.ts';
import { attempt } from '../../../lambda/testing.ts';

const findTenant: FindTenant = (id) => ({ id, secrets: `secret-of-${id}` });
const credit: TenantHandler<{ amount: number }> = async ({ tenant, body }) => ({ [tenant]: body.amount });
const paid: TenantHandler<Stripe.InvoicePaidEvent> = async () => {};
const ordinary: Handler<{ ref: string }> = async () => {};

describe('a TenantHandler', () => {
  it('has the ID as its tenant, and not the result of findTenant', () => {
    expectTypeOf<TenantEvent['tenant']>().toEqualTypeOf<string>();
  });

  it('fits a source with findTenant as a handler, in a rule and as a repair, beside other handlers', () => {
    defineSources({
      shop: {
        provider: github(),
        findTenant: async (name, { get }) => get({ TableName: 'shops', Key: { name } }),
        on: {
          star: credit,
          fork: { handle: credit, serialize: ({ body }) => body.amount.toFixed() },
          push: ordinary,
          ping: async (event) => void expectTypeOf(event.id).toEqualTypeOf<string>(),
          issues: { handle: async (event) => void expectTypeOf(event.id).toEqualTypeOf<string>() },
        },
        repairs: {
          again: { star: credit, ping: async (event) => void expectTypeOf(event.id).toEqualTypeOf<string>() },
        },
      },
      repo: { provider: github(), on: { push: ordinary } },
    });
  });

  it('fits a preset with SDK types only under the key of its body', () => {
    const provider = stripe<Stripe.Event>();

    defineSources({
      stripe: {
        provider,
        findTenant,
        on: {
          'invoice.paid': paid,
          'charge.failed': async ({ body }) => void expectTypeOf(body.type).toEqualTypeOf<'charge.failed'>(),
        },
        repairs: { again: { 'invoice.paid': paid } },
      },
      shop: { provider: github(), findTenant, on: { star: credit } },
    });
    // @ts-expect-error the body is that of another event
    defineSources({ stripe: { provider, findTenant, on: { 'charge.failed': paid } } });
  });

  it('does not compile in a source without findTenant', () => {
    // @ts-expect-error a handler
    defineSources({ shop: { provider: github(), on: { star: credit } } });
    // @ts-expect-error a rule
    defineSources({ shop: { provider: github(), on: { star: { handle: credit } } } });
    // @ts-expect-error a repair
    defineSources({ shop: { provider: github(), on: { push: ordinary }, repairs: { again: { push: credit } } } });
    // @ts-expect-error a preset with SDK types
    defineSources({ stripe: { provider: stripe<Stripe.Event>(), on: { 'invoice.paid': paid } } });
  });

  it('runs in attempt', async () => {
    expect((await attempt(credit, { tenant: 'acme', body: { amount: 5 } })).result).toEqual({ acme: 5 });
  });
});

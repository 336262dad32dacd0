import type { Stripe } from 'stripe';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { describeEntry } from '../../../lambda/authoring/describe-entry.ts';
import { decodeSource, encodeSource } from '../../../lambda/authoring/source-snapshot.ts';
import { forward } from '../../../lambda/extensions/forward/forward.ts';
import { defineSources, type Handler, hours, stripe, type WebhookEvent } from '../../../lambda/oncehook.ts';

const handle: Handler = async () => {};
const paid: Handler<Stripe.InvoicePaidEvent> = async () => {};
const withRepairs = (repairs: unknown) =>
  defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': handle }, repairs: repairs as never } });

describe('the repairs of a source', () => {
  it.each([
    [[], 'needs repairs to be an object'],
    [{ 'Tenfold Credit': { paid: handle } }, 'repair "Tenfold Credit": the name must have'],
    [{ 'a:b': { paid: handle } }, 'repair "a:b": the name must have'],
    [{ fix: handle }, 'repair "fix": needs an object that maps event types to handlers'],
    [{ fix: {} }, 'repair "fix": needs an object that maps event types to handlers'],
    [{ fix: { paid: null } }, 'repair "fix": event type "paid": needs a handler'],
    [{ fix: { 'a*b': handle } }, 'invalid wildcard'],
    [{ fix: { paid: { handle, order: { resource: String, sequence: Number } } } }, 'a repair cannot have order'],
    [{ fix: { paid: forward('https://app.example.com/hook', { secret: 'app' }) } }, 'a repair cannot forward'],
    [
      { fix: { paid: { handle: forward('https://app.example.com/hook', { secret: 'app' }) } } },
      'a repair cannot forward',
    ],
  ])('are rejected for %j', (repairs, message) => {
    expect(() => withRepairs(repairs)).toThrow(message);
  });

  it('count toward the longest retryFor, which must fit the dedup window', () => {
    const sources = withRepairs({ fix: { paid: { handle, retryFor: hours(30) } } });

    expect(describeEntry({ sources })).toMatchObject({ retryFor: hours(30) });
  });

  it('keep their names and types in the snapshot that the CLI reads', () => {
    const [source] = withRepairs({ fix: { 'invoice.*': handle } }).values();

    const repairs = source && decodeSource(encodeSource(source))?.repairs;

    expect([...(repairs?.get('fix')?.keys() ?? [])]).toEqual(['invoice.*']);
  });

  it('have the body types of a typed preset, or of their schema', () => {
    const schema = v.object({ amount: v.number() });
    defineSources({
      typed: {
        provider: stripe<Stripe.Event>(),
        on: { 'invoice.paid': paid },
        repairs: {
          named: { 'invoice.paid': paid },
          inline: { 'invoice.paid': async ({ body }) => void expectTypeOf(body.type).toEqualTypeOf<'invoice.paid'>() },
          rule: {
            'invoice.paid': {
              serialize: ({ body }) => body.data.object.id,
              handle: async ({ body }) => void expectTypeOf(body.type).toEqualTypeOf<'invoice.paid'>(),
            },
          },
          validated: { 'invoice.paid': { schema, handle: async (_event: WebhookEvent<{ amount: number }>) => {} } },
        },
      },
      plain: { provider: stripe(), on: { '*': handle }, repairs: { named: { 'invoice.paid': paid } } },
    });
    const provider = stripe<Stripe.Event>();
    const wrong = { 'charge.refunded': paid };
    // @ts-expect-error The handler expects another event's body.
    defineSources({ typed: { provider, on: { 'invoice.paid': paid }, repairs: { wrong } } });
  });
});

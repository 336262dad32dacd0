import { oneOf, optional, textOf } from '../core/options.ts';
import { definePreset, hmacScheme, MADE_TEXT, optionsOf, refusalOf } from './engine/define-preset.ts';
import type { KnownTypes, ProviderPreset } from './engine/preset.ts';
import type { BodiesByType, TypedBodies } from './engine/typed-bodies.ts';
import type { StripeEventType } from './event-types.ts';

/** Options of {@link stripe}. The timestamp tolerance is an option of the source. */
export interface StripeOptions {
  /**
   * The Stripe mode whose events this source accepts.
   *
   * @default 'test', so that going live is an explicit change
   */
  readonly mode?: 'test' | 'live' | 'both';
  /**
   * What happens to events of the other mode. `reject` responds 400, so Stripe retries and a wrong `mode` loses nothing.
   * `ignore` responds 200 and stores nothing; use it for a live Connect endpoint, which also receives test events.
   *
   * @default 'reject'
   */
  readonly otherMode?: 'reject' | 'ignore';
  /**
   * The API version that the handlers expect, such as `2025-04-30.basil`. Snapshot events of another version are parked.
   *
   * @default every version is accepted
   */
  readonly apiVersion?: string;
}

/**
 * Stripe: snapshot events (`object: "event"`), which have the object in them, and thin ones (`object: "v2.core.event"`),
 * which name it. A handler is for one form, by the type as Stripe writes it: `invoice.paid` or `v1.invoice.paid`.
 *
 * - Signature: `t=<seconds>,v1=<hex>` in `stripe-signature`, HMAC-SHA256 over `<t>.<body>`;
 *   several `v1` while a secret is rolled, other schemes such as `v0` are passed over. The
 *   key is the whole endpoint secret as text, `whsec_` included (read in the official SDK,
 *   stripe 23.1.0).
 * - Tolerance 300 s as in the SDK, which has no limit into the future; this preset refuses beyond 300 s there too.
 * - `id` stays the same over retries and manual resends, and each attempt is signed anew with a
 *   new `t` (documented). `created` has whole seconds, and in thin events ISO 8601 text; several events share one,
 *   and Stripe says not to order by it (documented).
 * - The thin form of a type of API v1 has `v1.` before it. One change has an id in each form: to whom both are sent, as
 *   while he migrates, only the thin event fetched from the API says of which snapshot event it is the twin, in
 *   `snapshot_event` (documented; types read in the official SDK). `work.alsoOnce` applies such a change once.
 * - Retries: 3 days in live mode (documented). A person can resend for 15 days in the Dashboard
 *   and 30 with the CLI (documented); such a copy shows its age by `created`.
 * - `livemode` in the signed body of both forms says which mode an event is of; a live Connect endpoint gets both
 *   (documented). One of the other mode is genuine and not for this source: it is answered 400, logged with
 *   the reason and counted as rejected. Stripe goes on sending it, so nothing is lost while `mode` is put right.
 * - `api_version` says in which version a snapshot event is written; it is that of the endpoint, and never changes (types
 *   read in the official SDK). Thin events have none.
 * - How long Stripe waits for an answer is not published.
 * - Shortest secret: Stripe makes them, `whsec_` and 32 characters (recalled, not confirmed), so one
 *   below 16 was cut off when it was copied.
 *
 * @see https://docs.stripe.com/webhooks
 * @see https://docs.stripe.com/webhooks/signature
 * @see https://docs.stripe.com/connect/webhooks
 * @see https://docs.stripe.com/api/v2/core/events/event-types
 * @see https://docs.stripe.com/webhooks/thin-event-idempotency
 */
export function stripe<Event extends { readonly type: string } = never>(
  options: StripeOptions = {},
): ProviderPreset & KnownTypes<StripeEventType> & TypedBodies<BodiesByType<Event>> {
  const { mode, otherMode, apiVersion } = optionsOf('stripe', options, {
    mode: oneOf('test', 'live', 'both'),
    otherMode: oneOf('reject', 'ignore'),
    apiVersion: optional(
      textOf("as Stripe writes it, such as '2025-04-30.basil'", (text) =>
        /^\d{4}-\d{2}-\d{2}(\.[a-z]+)?$/.test(text) ? text : undefined,
      ),
    ),
  });
  if (otherMode === 'ignore' && (options.mode === undefined || mode === 'both')) {
    throw refusalOf('stripe', [
      "needs mode: 'live' or 'test' with otherMode: 'ignore', to know which events to discard",
    ]);
  }
  return definePreset({
    name: 'stripe',
    scheme: hmacScheme({
      header: 'stripe-signature',
      format: { kind: 'pairs', separator: ',', signatureKey: 'v1', timestampKey: 't' },
      timestamp: { from: 'signature', unit: 's', toleranceSeconds: 300 },
      signed: ['timestamp', { text: '.' }, 'body'],
      secret: {
        ...MADE_TEXT,
        shape: {
          pattern: '^whsec_[A-Za-z0-9+/=_-]+$',
          description: 'an endpoint signing secret that starts with whsec_',
        },
      },
    }),
    id: [{ json: ['id'] }],
    type: [[{ json: ['type'] }]],
    otherFormPrefix: 'v1.',
    eventTime: { from: { json: ['created'] }, unit: 's' },
    tags: [
      ['data', 'object', 'customer'],
      ['data', 'object', 'id'],
      ['data', 'object', 'subscription'],
      ['data', 'object', 'payment_intent'],
      ['related_object', 'id'],
    ],
    controlTypes: ['v2.core.event_destination.ping'],
    retryHorizonHours: 72,
    redelivers: true,
    testMode: mode === 'test',
    ...(apiVersion === undefined ? {} : { version: { json: ['api_version'], is: apiVersion } }),
    ...(mode === 'both'
      ? {}
      : {
          only: {
            json: ['livemode'],
            is: mode === 'live',
            ignore: otherMode === 'ignore',
            otherwise: `livemode is ${mode !== 'live'}, and this source takes ${mode} events alone: see the option mode of stripe()`,
          },
        }),
  });
}

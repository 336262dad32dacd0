import { oneOf, optional, textOf } from '../core/options.ts';
import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, GENERATED_SECRET, hmacScheme, optionsError, optionsOf } from './engine/define-preset.ts';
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
   * The API version that the handlers expect, such as `2025-04-30.basil`. A release's name, such as `basil`, matches
   * each of its monthly versions. Snapshot events of another version are parked.
   *
   * @default every version is accepted
   */
  readonly apiVersion?: string;
}

/**
 * Stripe names its releases in alphabetical order, so an unknown name that starts with A to E is a mistake, which would
 * park every event. Preview versions are not compatible with each other, and no event has the version `latest`.
 */
const RELEASE_NAME = /^(acacia|basil|clover|dahlia|endive|(?!preview$|latest$)[f-z][a-z]+)$/;

/**
 * Stripe snapshot events (`invoice.paid`) and thin events (`v1.invoice.paid`). With `stripe<Stripe.Event>()`, each key
 * of `on` selects the type of `event.body`.
 *
 * - Signature: HMAC-SHA256 of timestamp and body in `stripe-signature`, within 300 s in either direction (stripe
 *   23.1.0). During a rotation, every `v1` value is tried.
 * - Secret: the endpoint's signing secret, including `whsec_`.
 * - Event ID: `id`, stable across retries and resends. Without it, the ID is the body hash. The snapshot and thin forms
 *   of one change have different IDs; `work.alsoOnce` applies it once.
 * - Several events can share one `created`, and Stripe advises against ordering by it.
 * - Stripe retries for 3 days in live mode. Manual resends are possible for 15 days in the Dashboard and 30 with the
 *   CLI.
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
      textOf(
        "as Stripe writes it, such as '2025-04-30.basil', or the name of a stable release, such as 'basil'",
        (text) => (/^\d{4}-\d{2}-\d{2}(\.[a-z]+)?$/.test(text) || RELEASE_NAME.test(text) ? text : undefined),
      ),
    ),
  });
  if (otherMode === 'ignore' && (options.mode === undefined || mode === 'both')) {
    throw optionsError('stripe', [
      "needs mode: 'live' or 'test' with otherMode: 'ignore', to know which events to discard",
    ]);
  }
  return buildPreset({
    name: 'stripe',
    scheme: hmacScheme({
      header: 'stripe-signature',
      format: { kind: 'pairs', separator: ',', signatureKey: 'v1', timestampKey: 't' },
      timestamp: { from: 'signature', unit: 's', toleranceSeconds: 300 },
      signed: ['timestamp', { text: '.' }, 'body'],
      secret: {
        ...GENERATED_SECRET,
        shape: {
          pattern: '^whsec_[A-Za-z0-9+/=_-]+$',
          description: 'an endpoint signing secret that starts with whsec_',
        },
      },
    }),
    id: [{ json: ['id'] }],
    type: [[{ json: ['type'] }]],
    // Under `object` and `previous_attributes`, and also in an invoice's `confirmation_secret` or an error's intent.
    secretFields: pathsUnder('data.*', 'client_secret *.client_secret *.*.client_secret'),
    otherFormPrefix: 'v1.',
    eventTime: { from: { json: ['created'] }, unit: 's' },
    tags: [
      ...pathsUnder('data', 'object.customer object.id previous_attributes.customer'),
      ...pathsUnder(
        'data.object',
        'subscription payment_intent customer_account related_customer account_holder.customer client_reference_id',
        'parent.subscription_details.subscription released_subscription charge invoice latest_charge latest_invoice',
        'source_charge source_transaction originating_transaction destination_payment checkout_session',
        '*.payment_intent *.charge action.*.payment_intent latest_revision',
      ),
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
            otherwise: `livemode is ${mode !== 'live'}, but this source accepts only ${mode} events; check the mode option of stripe()`,
          },
        }),
  });
}

import { CHOSEN_TEXT, definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import { valueAt } from './engine/read-location.ts';
import type { TwitchEventType } from './event-types.ts';

/**
 * Twitch EventSub over webhooks.
 *
 * - Signature: `sha256=<hex>` in `twitch-eventsub-message-signature`, HMAC-SHA256 over
 *   `<id><timestamp><body>` with nothing between them (confirmed by a vector of Twitch's command line). The
 *   timestamp is a whole ISO 8601 time, so neither border can be moved.
 * - Tolerance 600 s in both directions: Twitch says to refuse older ones (recalled, not confirmed).
 * - The id is the signed header `twitch-eventsub-message-id`, the same on a retry (recalled, not
 *   confirmed); the type is the subscription's.
 * - Retries are counted in `twitch-eventsub-message-retry`; how long they go on is not published, a day is
 *   assumed. No deadline is published.
 * - The secret is chosen at subscription, 10 to 100 ASCII characters (recalled, not confirmed).
 * - Handshake: `webhook_callback_verification` in `twitch-eventsub-message-type`, signed like the rest, is
 *   answered with the body's `challenge` as text (recalled, not confirmed).
 *
 * @see https://dev.twitch.tv/docs/eventsub/handling-webhook-events/
 */
export function twitch(options: NoOptions = {}): ProviderPreset & KnownTypes<TwitchEventType> {
  optionsOf('twitch', options, {});
  return definePreset({
    name: 'twitch',
    scheme: hmacScheme({
      header: 'twitch-eventsub-message-signature',
      format: { kind: 'prefixed', prefix: 'sha256=' },
      timestamp: { from: { header: 'twitch-eventsub-message-timestamp' }, unit: 'iso8601', toleranceSeconds: 600 },
      idHeader: 'twitch-eventsub-message-id',
      signed: ['id', 'timestamp', 'body'],
      secret: CHOSEN_TEXT,
    }),
    id: [{ header: 'twitch-eventsub-message-id' }],
    type: [[{ json: ['subscription', 'type'] }]],
    classify: (body, headers) => (isRevocation(body, headers) ? ['revocation'] : undefined),
    controlTypes: ['revocation'],
    eventTime: { from: { header: 'twitch-eventsub-message-timestamp' }, unit: 'iso8601' },
    headers: [
      'twitch-eventsub-message-id',
      'twitch-eventsub-message-retry',
      'twitch-eventsub-message-timestamp',
      'twitch-eventsub-message-type',
      'twitch-eventsub-subscription-type',
      'twitch-eventsub-subscription-version',
    ],
    retryHorizonHours: 24,
    redelivers: true,
    handshake: [
      {
        kind: 'echo-field',
        mark: { at: { header: 'twitch-eventsub-message-type' }, is: 'webhook_callback_verification' },
        field: ['challenge'],
      },
    ],
  });
}

/** The message type header is unsigned, so the signed body decides where it can. */
function isRevocation(body: unknown, headers: Readonly<Record<string, string>>): boolean {
  if ((valueAt(body, ['event']) ?? valueAt(body, ['events']) ?? null) !== null) return false;
  const status = valueAt(body, ['subscription', 'status']) ?? 'enabled';
  return status !== 'enabled' || headers['twitch-eventsub-message-type'] === 'revocation';
}

import { buildPreset, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { DiscordEventType } from './event-types.ts';

/**
 * Discord webhook events. Interactions need a computed response and are unsupported.
 *
 * - Signature: Ed25519 of timestamp and body (discord-interactions 4.4.0). Any age is accepted unless the source sets
 *   `toleranceSeconds`. Discord sends invalid signatures on purpose and expects 401.
 * - Secret: the application's public key, 64 hex digits.
 * - Event ID: the hash of the body, which holds a microsecond timestamp.
 * - Type: `event.type`. Pings get Discord's expected response and are not events.
 * - Response: 204 within 3 s. Discord retries for up to 10 minutes and guarantees no order.
 *
 * @see https://docs.discord.com/developers/events/webhook-events
 */
export function discord(options: NoOptions = {}): ProviderPreset & KnownTypes<DiscordEventType> {
  optionsOf('discord', options, {});
  return buildPreset({
    name: 'discord',
    scheme: {
      kind: 'public-key',
      header: 'x-signature-ed25519',
      format: { kind: 'bare' },
      encoding: 'hex',
      lenient: true,
      timestamp: { from: { header: 'x-signature-timestamp' }, unit: 's' },
      signed: ['timestamp', 'body'],
      secret: { encoding: 'hex', minKeyBytes: 32, publicKey: 'ed25519' },
    },
    id: [],
    type: [[{ json: ['event', 'type'] }]],
    eventTime: { from: { json: ['event', 'timestamp'] }, unit: 'iso8601' },
    headers: ['x-signature-timestamp'],
    successStatus: 204,
    deadlineSeconds: 3,
    retryHorizonHours: 1,
    redelivers: true,
    handshake: [
      { kind: 'fixed', mark: { at: { json: ['type'] }, is: '0' }, status: 204 },
      { kind: 'fixed', mark: { at: { json: ['type'] }, is: '1', without: ['event'] }, status: 200, json: { type: 1 } },
    ],
  });
}

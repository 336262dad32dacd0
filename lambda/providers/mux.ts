import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { MuxEventType } from './event-types.ts';

/**
 * Mux webhooks.
 *
 * - Signature: HMAC-SHA256 of timestamp and body in `mux-signature`, within 300 s (`@mux/mux-node` 15.3.0).
 * - Event ID `id`, type `type`, retries for 24 hours (all unconfirmed). Without `id`, the ID is the body hash.
 *
 * @see https://www.mux.com/docs/core/verify-webhook-signatures
 */
export function mux(options: NoOptions = {}): ProviderPreset & KnownTypes<MuxEventType> {
  optionsOf('mux', options, {});
  return buildPreset({
    name: 'mux',
    scheme: hmacScheme({
      header: 'mux-signature',
      format: { kind: 'pairs', separator: ',', signatureKey: 'v1', timestampKey: 't' },
      timestamp: { from: 'signature', unit: 's', toleranceSeconds: 300 },
      signed: ['timestamp', { text: '.' }, 'body'],
    }),
    id: [{ json: ['id'] }],
    type: [[{ json: ['type'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 'iso8601' },
    secretFields: pathsUnder('data', 'stream_key srt_passphrase simulcast_targets.*.stream_key'),
    retryHorizonHours: 24,
    redelivers: true,
  });
}

import { optional, positive } from '../core/options.ts';
import { definePreset, optionsOf } from './engine/define-preset.ts';
import { type GenericOptions, genericRules, standardFields } from './engine/generic-options.ts';
import type { ProviderPreset } from './engine/preset.ts';
import { EXAMPLE_PLAN_HOURS, type StandardWebhooksOptions } from './standard-webhooks.ts';

export type StandardWebhooksV1aOptions = Pick<StandardWebhooksOptions, 'retryHorizonHours'> & GenericOptions;

/**
 * Any sender that follows Standard Webhooks 1.0.0 with asymmetric signatures, `v1a`. All but the signature
 * is as in `standardWebhooks()`.
 *
 * - Signature: Ed25519 in `v1a,<base64>` entries of `webhook-signature`, over the same bytes. `v1` entries
 *   in the same header are passed over (documented; confirmed by the published vector).
 * - Not `v2a`: it signs a hash that has the endpoint's id in it. The official SDK verifies it, and not `v1a` (read in
 *   standardwebhooks 1.4.1); the specification names `v1a` alone, and no sender of `v2a` is known.
 * - The "secret" is the sender's public key, `whpk_` and 32 bytes in base64 (read in the source of the Svix
 *   server). It is no secret: whoever reads it can verify and not sign.
 *
 * @see https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
 */
export function standardWebhooksV1a(options: StandardWebhooksV1aOptions = {}): ProviderPreset {
  const { retryHorizonHours = EXAMPLE_PLAN_HOURS, ...generic } = optionsOf('standardWebhooksV1a', options, {
    retryHorizonHours: optional(positive()),
    ...genericRules(),
  });
  return definePreset({
    name: 'standard-webhooks-v1a',
    scheme: {
      kind: 'public-key',
      header: 'webhook-signature',
      format: { kind: 'versioned-list', version: 'v1a' },
      encoding: 'base64',
      timestamp: { from: { header: 'webhook-timestamp' }, unit: 's', toleranceSeconds: 300 },
      idHeader: 'webhook-id',
      signed: ['id', { text: '.' }, 'timestamp', { text: '.' }, 'body'],
      secret: { encoding: 'base64', stripPrefix: 'whpk_', minKeyBytes: 32, publicKey: 'ed25519' },
    },
    ...standardFields('standardWebhooksV1a', 'webhook', generic),
    retryHorizonHours,
  });
}

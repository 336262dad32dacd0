import { oneOf, optional, positive } from '../core/options.ts';
import { definePreset, optionsOf } from './engine/define-preset.ts';
import { type GenericOptions, genericRules, standardFields } from './engine/generic-options.ts';
import type { ProviderPreset } from './engine/preset.ts';
import type { SecretFormat } from './engine/scheme.ts';
import { standardWebhooksScheme, WHSEC } from './engine/standard-webhooks-scheme.ts';

export interface StandardWebhooksOptions extends GenericOptions {
  /**
   * How the secret becomes key bytes. `base64` is the specification's: `whsec_` is removed where
   * present and the rest decoded. `utf8` takes the secret as text, as it stands.
   *
   * @default 'base64'
   */
  readonly secretEncoding?: 'base64' | 'utf8';
  /**
   * How a secret without `whsec_` becomes key bytes, where `secretEncoding` is `base64`. OpenAI's is text.
   *
   * @default 'base64'
   */
  readonly unprefixedSecret?: 'base64' | 'utf8';
  /**
   * Hours over which this sender repeats an event: the plan is each sender's own.
   *
   * @default 76, the example plan of the specification, 75 h 35 min, rounded up
   */
  readonly retryHorizonHours?: number;
}

export const EXAMPLE_PLAN_HOURS = 76;

/**
 * Any sender that follows Standard Webhooks 1.0.0 with symmetric signatures.
 *
 * - Signature: `webhook-signature` is a list, separated by spaces, of `v1,<base64>`: HMAC-SHA256 over
 *   `<webhook-id>.<webhook-timestamp>.<body>`. Any match is enough, other versions, such as the
 *   asymmetric `v1a` and `v2a`, are passed over (documented; read in the official SDK,
 *   standardwebhooks 1.4.1).
 * - All three headers are required. An id is never blank and has no full stop: the
 *   specification forbids it, because the full stop separates the signed parts (documented).
 * - 300 s in both directions, as in the SDK.
 * - The id stays the same over retries, the timestamp is each attempt's own (documented).
 * - `type` and the ISO 8601 `timestamp` in the body are the specification's recommended payload; a sender
 *   may leave them out. 360Learning writes milliseconds there (documented), which are understood too.
 * - Secrets are `whsec_` and 24 to 64 random bytes in base64 (documented). Some senders use the secret's
 *   text as the key instead: OpenAI for secrets without the prefix (read in its SDK, openai
 *   6.49.0), for which there is `unprefixedSecret: 'utf8'`; Polar for all (second-hand), for which there is
 *   `secretEncoding: 'utf8'`.
 * - No deadline is common to all senders.
 *
 * @example
 * bazaar: { provider: standardWebhooks(), on: { 'slip.credited': creditSlip } }
 *
 * @see https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
 */
export function standardWebhooks(options: StandardWebhooksOptions = {}): ProviderPreset {
  const {
    secretEncoding,
    unprefixedSecret,
    retryHorizonHours = EXAMPLE_PLAN_HOURS,
    ...generic
  } = optionsOf('standardWebhooks', options, {
    secretEncoding: oneOf('base64', 'utf8'),
    unprefixedSecret: oneOf('base64', 'utf8'),
    retryHorizonHours: optional(positive()),
    ...genericRules(),
  });
  return definePreset({
    name: 'standard-webhooks',
    scheme: standardWebhooksScheme('webhook', secretFormat(secretEncoding, unprefixedSecret)),
    ...standardFields('standardWebhooks', 'webhook', generic),
    retryHorizonHours,
  });
}

function secretFormat(encoding: 'base64' | 'utf8', unprefixed: 'base64' | 'utf8'): SecretFormat {
  if (encoding === 'utf8') return { encoding, minKeyBytes: WHSEC.minKeyBytes };
  return unprefixed === 'utf8' ? { ...WHSEC, unprefixed } : WHSEC;
}

import { MAX_EVENTS } from './engine/batch.ts';
import type { CodeInput, CodeScheme, CodeVerification } from './engine/code-scheme.ts';
import { definePreset, optionsOf } from './engine/define-preset.ts';
import { isSameText, rejected } from './engine/match-secrets.ts';
import type { NoOptions, ProviderPreset } from './engine/preset.ts';
import { textAt, valueAt } from './engine/read-location.ts';
import type { SecretFormat } from './engine/scheme.ts';
import { decodeSecret } from './engine/secret-key.ts';
import { unprovenJson } from './engine/unproven-body.ts';

/**
 * Microsoft Graph change notifications without resource data.
 *
 * - Nothing is signed. Every item of `value` carries the `clientState` of its subscription, which must be one of
 *   the source's secrets; one item with another refuses the delivery. Subscriptions may be mixed in one
 *   delivery (documented), so several with states of their own need them all as secrets, or one in common.
 *   The body, and with it the `clientState`, is what handlers get.
 * - `validationTokens`, which come with resource data alone, are not checked.
 * - Handshake: a POST with `validationToken` in the query is answered with it as text (documented).
 * - The id is an item's `id` where there is one (documented as optional), else subscription, change, resource and the
 *   `@odata.etag` of its version, which Outlook's have (documented). The next change of any other resource may have the same
 *   bytes, so such an item is an event of its own in every delivery, and a copy makes the handler look once more. The type
 *   is `lifecycleEvent` or `changeType`; an item has one of the two (documented).
 * - A success within 3 s, 202 advised and any 2xx taken; again for up to 4 h (documented). An endpoint of which
 *   10 % of the answers take longer than 2.9 s is throttled (documented).
 *
 * @see https://learn.microsoft.com/en-us/graph/change-notifications-delivery-webhooks
 * @see https://learn.microsoft.com/en-us/graph/api/resources/changenotification
 * @see https://learn.microsoft.com/en-us/graph/api/resources/resourcedata
 */
export function microsoftGraph(options: NoOptions = {}): ProviderPreset<CodeScheme> {
  optionsOf('microsoftGraph', options, {});
  return definePreset({
    name: 'microsoft-graph',
    scheme: { kind: 'code', requires: [], secret: SECRET, verify },
    batch: ['value'],
    id: [
      { json: ['id'] },
      [
        { json: ['subscriptionId'] },
        { json: ['changeType'] },
        { json: ['resource'] },
        { json: ['resourceData', '@odata.etag'] },
      ],
    ],
    unnamed: 'delivery',
    earlierIdRules: [{ version: 1, id: [{ json: ['id'] }] }],
    classify(body) {
      const lifecycleEvent = textAt({ json: ['lifecycleEvent'] }, {}, body);
      return lifecycleEvent === undefined ? undefined : [lifecycleEvent];
    },
    type: [[{ json: ['changeType'] }]],
    deadlineSeconds: 3,
    controlTypes: ['missed', 'reauthorizationRequired', 'subscriptionRemoved'],
    retryHorizonHours: 4,
    redelivers: true,
    handshake: [{ kind: 'echo-query', method: 'POST', parameter: 'validationToken' }],
  });
}

/** People choose it, and it is compared, not hashed: nobody can guess at it but by asking here. */
const SECRET: SecretFormat = { encoding: 'utf8', minKeyBytes: 14 };

function verify({ request, secrets }: CodeInput): CodeVerification {
  const body = unprovenJson(request.body);
  if (body === undefined) return rejected('unreadable_body');
  const items = valueAt(body, ['value']);
  if (!Array.isArray(items) || items.length === 0) return rejected('missing_item_signature');
  if (items.length > MAX_EVENTS) return rejected('too_many_signatures');
  const states = items.map((item: unknown) => valueAt(item, ['clientState']));
  if (states.some((state) => typeof state !== 'string' || state === '')) return rejected('missing_item_signature');

  const usable = secrets.map((secret) => (decodeSecret(SECRET, secret) === undefined ? undefined : secret));
  if (usable.every((secret) => secret === undefined)) return rejected('no_usable_secret');
  let secretIndex = 0;
  for (const state of new Set(states)) {
    const place = usable.map((secret) => secret !== undefined && isSameText(secret, String(state))).indexOf(true);
    if (place < 0) return rejected('signature_mismatch');
    secretIndex = Math.max(secretIndex, place);
  }
  return { kind: 'verified', secretIndex };
}

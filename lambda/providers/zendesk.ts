import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { ZendeskEventType } from './event-types.ts';

/**
 * Zendesk webhooks, of events and of triggers.
 *
 * - Signature: bare base64 in `x-zendesk-webhook-signature`, HMAC-SHA256 over `<timestamp><body>` with
 *   nothing between, the secret as text, although it looks like base64 (documented). The timestamp is a
 *   whole ISO 8601 time, so the border cannot be moved. Tolerance 300 s in both directions: Zendesk names
 *   none.
 * - Never set the secret that the documentation gives for tests before a webhook exists: everybody knows
 *   it.
 * - `id` names an event whose `type` begins with `zen:event-type:` (documented). The body of a trigger or an automation is
 *   whatever its author wrote, and an `id` there is the ticket's, the same for each change. So those are named by the header
 *   `x-zendesk-webhook-invocation-id` (second-hand), which is not signed; an invocation may have several attempts
 *   (documented). Give such a body a `type` too.
 * - Deadline 12 s (recalled, not confirmed). Only some answers are tried again, and there is a circuit
 *   breaker (documented); a 500 is not among them as far as is known, so `redelivers` is false.
 *
 * @see https://developer.zendesk.com/documentation/webhooks/verifying/
 * @see https://developer.zendesk.com/api-reference/webhooks/event-types/webhook-event-types/
 */
export function zendesk(options: NoOptions = {}): ProviderPreset & KnownTypes<ZendeskEventType> {
  optionsOf('zendesk', options, {});
  return definePreset({
    name: 'zendesk',
    scheme: hmacScheme({
      header: 'x-zendesk-webhook-signature',
      encoding: 'base64',
      timestamp: { from: { header: 'x-zendesk-webhook-signature-timestamp' }, unit: 'iso8601', toleranceSeconds: 300 },
      signed: ['timestamp', 'body'],
    }),
    id: [
      { json: ['id'], where: { json: ['type'], begins: 'zen:event-type:' } },
      { header: 'x-zendesk-webhook-invocation-id' },
    ],
    earlierIdRules: [
      { version: 1, id: [{ json: ['id'] }, { header: 'x-zendesk-webhook-invocation-id' }], onOtherBody: 'distinct' },
    ],
    type: [[{ json: ['type'] }]],
    defaultType: 'trigger',
    eventTime: { from: { json: ['time'] }, unit: 'iso8601' },
    headers: ['x-zendesk-account-id', 'x-zendesk-webhook-id', 'x-zendesk-webhook-invocation-id'],
    deadlineSeconds: 12,
    retryHorizonHours: 24,
    redelivers: false,
  });
}

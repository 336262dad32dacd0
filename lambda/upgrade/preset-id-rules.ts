/**
 * How earlier releases identified each preset's events, oldest rule first. The locations are spelled out, and not shared
 * with the presets, because they must stay the same when a preset changes.
 */
import { isRecord, valueAt } from '../core/unknown-value.ts';
import type { EarlierIdRule, Location } from '../providers/engine/preset.ts';

type Rules = readonly EarlierIdRule[];

/** Locations in the body, as paths with dots. */
const fields = (...paths: readonly string[]): readonly Location[] => paths.map((path) => ({ json: path.split('.') }));

export function adyenIdRules(): Rules {
  const event = fields('NotificationRequestItem.eventCode', 'NotificationRequestItem.pspReference');
  return [
    { version: 1, id: [event] },
    { version: 2, id: [[...event, ...fields('NotificationRequestItem.success')], event] },
  ];
}

export function hubspotIdRules(): Rules {
  const event = fields('portalId', 'subscriptionId', 'eventId', 'occurredAt');
  return [{ version: 1, id: [[...event, ...fields('objectId')], event], retryCounter: 'attemptNumber' }];
}

export const lemonSqueezyIdRules = (): Rules => [
  { version: 1, id: [fields('meta.event_name', 'data.id', 'data.attributes.updated_at')] },
];

export function metaIdRules(): Rules {
  // Handlers and `id` functions got a change without its `entry`.
  const body = (change: unknown): unknown =>
    isRecord(change) ? Object.fromEntries(Object.entries(change).filter(([name]) => name !== 'entry')) : change;
  return [
    {
      version: 1,
      id: [...fields('value.messages.0.id'), fields('value.statuses.0.id', 'value.statuses.0.status')],
      body,
    },
    { version: 2, body },
  ];
}

export const microsoftGraphIdRules = (): Rules => [{ version: 1, id: fields('id') }];

export const plaidIdRules = (): Rules => [{ version: 1, id: [] }];

export function postmarkIdRules(): Rules {
  const timed = ['DeliveredAt', 'ReceivedAt', 'ChangedAt'].map((time) =>
    fields('RecordType', 'MessageID', 'Recipient', time),
  );
  return [{ version: 1, id: [fields('RecordType', 'MessageID', 'ID'), ...timed] }];
}

export const razorpayIdRules = (): Rules => [
  { version: 1, id: [{ header: 'x-razorpay-event-id' }], onOtherBody: 'duplicate' },
];

/** For the family `events`. */
export function shopifyIdRules(): Rules {
  const event = [{ header: 'shopify-event-id' }, { header: 'shopify-topic' }];
  const id = [[...event, ...fields('admin_graphql_api_id')], event, { header: 'shopify-webhook-id' }];
  return [{ version: 1, id, onOtherBody: 'distinct' }];
}

export function twilioIdRules(): Rules {
  const type = [fields('MessageStatus'), fields('SmsStatus'), fields('CallStatus')];
  const common = { unsplit: true, type, defaultType: 'received' };
  return [
    {
      ...common,
      version: 1,
      id: [
        fields('MessageSid', 'MessageStatus'),
        fields('MessageSid', 'SmsStatus'),
        fields('CallSid', 'CallStatus'),
        { header: 'i-twilio-idempotency-token' },
      ],
      // An earlier row with a different body is a duplicate for a message, which reaches each status once. For a call
      // it is ambiguous, because a call has many callbacks with the same status.
      onOtherBody: (body) => (valueAt(body, ['CallStatus']) === undefined ? 'duplicate' : 'ambiguous'),
    },
    { ...common, version: 2, id: [] },
  ];
}

export const zendeskIdRules = (): Rules => [
  { version: 1, id: [...fields('id'), { header: 'x-zendesk-webhook-invocation-id' }], onOtherBody: 'distinct' },
];

export const zoomIdRules = (): Rules => [{ version: 2, id: [] }];

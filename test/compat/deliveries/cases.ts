/** The deliveries to record: at least one per preset, and one per branch of an ID rule that changed. All data is invented. */
import type { Unsigned } from '../../support/providers/sender-of.ts';
import type { SourceSpec } from './recording.ts';

export interface Case extends SourceSpec, Partial<Unsigned> {
  /**
   * The key in `on` whose handler receives the request in the recorded releases. If `body` is omitted, the preset's
   * sample of this type is sent.
   */
  readonly type: string;
  /**
   * The number of events in the request.
   *
   * @default 1
   */
  readonly events?: number;
  /**
   * Whether release f4b8760 gave every event in the request the same ID, so that it is unknown which event was applied.
   */
  readonly collided?: boolean;
  /**
   * A request with a different body to which release f4b8760 gave the same ID, and the expected outcome of that request
   * after an upgrade from that release.
   */
  readonly similar?: Unsigned & { readonly outcome: 'duplicate' | 'processed' | 'parked' };
}

const NOW = '2026-12-01T00:00:00Z';
const SECONDS = Date.parse(NOW) / 1000;
const HMAC = { header: 'x-signature', id: '$.id', type: '$.type', redelivers: true };
const SMS = 'MessageSid=SM1&SmsStatus=received&Body=hi';
const FALLBACK = `${SMS}&ErrorCode=12300&ErrorUrl=https://hooks.example/in`;
const CALL = 'CallSid=CA1&CallStatus=in-progress';
const TOKEN = { 'i-twilio-idempotency-token': 'token-1' };
const REPORT = { eventCode: 'REPORT_AVAILABLE', pspReference: 'batch_7.csv' };
const CHANGE = { field: 'messages', value: { note: 'no ID' } };

const adyen = (type: string, ...items: readonly object[]): Case & Unsigned => {
  const base = { eventCode: type, pspReference: 'P1', merchantAccountCode: 'EU', success: 'true' };
  return {
    preset: 'adyen',
    type,
    body: { notificationItems: items.map((item) => ({ NotificationRequestItem: { ...base, ...item } })) },
  };
};
const association = (...ends: readonly number[]): Case => {
  const base = { portalId: 1, subscriptionId: 2, eventId: 3, occurredAt: SECONDS * 1000, subscriptionType: 'a' };
  return { preset: 'hubspot', type: 'a', body: ends.map((fromObjectId) => ({ ...base, fromObjectId, toObjectId: 9 })) };
};
const meta = (...entry: readonly object[]): Case => ({ preset: 'meta', type: 'messages', body: { entry } });
const status = (more: object): Case =>
  meta({ id: 'A', changes: [{ field: 'messages', value: { statuses: [{ id: 'w1', status: 'read', ...more }] } }] });
const razorpay = (entity: string, more = {}): Case & Unsigned => ({
  preset: 'razorpay',
  type: 'a',
  headers: { 'x-razorpay-event-id': 'e1' },
  body: { event: 'a', created_at: SECONDS, payload: { [entity]: { entity: { id: 'x1', ...more } } } },
});
const shopifyEvent = (id: string): Unsigned => ({
  body: { id },
  headers: { 'shopify-topic': 'a', 'shopify-event-id': 'e1', 'shopify-webhook-id': id },
});
const trigger = (id: string): Unsigned => ({
  body: { id: 7, type: 'a', comment: id },
  headers: { 'x-zendesk-webhook-invocation-id': id },
});
const twilio = (body: unknown, type = 'received'): Case => ({ preset: 'twilio', type, body });
const stream = (...ids: readonly string[]): Case => ({
  ...twilio(ids.map((id) => ({ id, type: 'com.twilio.a' }))),
  events: ids.length,
});
const graph = (item: object): Case => ({
  preset: 'microsoftGraph',
  type: 'updated',
  body: { value: [{ subscriptionId: 's1', changeType: 'updated', resource: 'r', ...item }] },
});
const plaid = (more: object): Case => ({
  preset: 'plaid',
  type: 'A.B',
  body: { webhook_type: 'A', webhook_code: 'B', ...more },
});
const recording = (object: object): Case => ({
  preset: 'zoom',
  type: 'a',
  body: { event: 'a', event_ts: SECONDS * 1000, payload: { object }, download_token: 't' },
});

const SAMPLES = {
  adyen: 'AUTHORISATION',
  awsSns: 'Notification',
  bitbucket: 'repo:push',
  dropbox: 'changes',
  github: 'push',
  gitlab: 'push',
  gocardless: 'payments.confirmed',
  hubspot: 'contact.creation',
  intercom: 'contact.created',
  lemonSqueezy: 'order_created',
  linear: 'Issue.update',
  mailgun: 'delivered',
  meta: 'messages.text',
  microsoftGraph: 'updated',
  mux: 'video.asset.ready',
  paddle: 'transaction.completed',
  paypal: 'PAYMENT.CAPTURE.COMPLETED',
  polar: 'order.paid',
  postmark: 'Delivery',
  revenueCat: 'RENEWAL',
  razorpay: 'payment.captured',
  shopify: 'orders/paid',
  slack: 'message',
  square: 'payment.updated',
  sslcommerz: 'VALID',
  standardWebhooks: 'slip.credited',
  stripe: 'invoice.paid',
  svix: 'user.created',
  twilio: 'delivered',
  twitch: 'channel.follow',
  zendesk: 'zen:event-type:ticket.created',
  zoom: 'meeting.ended',
};

export const CASES: Readonly<Record<string, Case>> = {
  ...Object.fromEntries(Object.entries(SAMPLES).map(([preset, type]) => [preset, { preset, type }])),
  'adyen refund': { ...adyen('REFUND', {}), similar: { ...adyen('REFUND', { success: 'false' }), outcome: 'parked' } },
  'adyen report': adyen('REPORT_AVAILABLE', REPORT),
  'adyen refusal and authorisation': { ...adyen('AUTHORISATION', { success: 'false' }, {}), events: 2, collided: true },
  discord: { preset: 'discord', type: 'A', body: { type: 1, event: { type: 'A', timestamp: NOW } } },
  'gitlab with a secret token': { preset: 'gitlab', options: { proof: 'secret-token' }, type: 'push' },
  hmac: { preset: 'hmac', options: HMAC, type: 'a' },
  'hmac with a placeholder ID': {
    preset: 'hmac',
    options: HMAC,
    type: 'a',
    body: { id: 'null', type: 'a' },
    similar: { body: { id: 'null', type: 'a', n: 2 }, outcome: 'processed' },
  },
  'hmac batch without IDs': {
    preset: 'hmac',
    options: { ...HMAC, batch: '$' },
    type: 'a',
    body: [{ type: 'a' }, { type: 'a', n: 2 }, { type: 'a' }],
    events: 3,
  },
  'hubspot association': association(1),
  'hubspot association from both ends': { ...association(1, 2), events: 2, collided: true },
  'lemonSqueezy subscription': {
    preset: 'lemonSqueezy',
    type: 'a',
    body: {
      meta: { event_name: 'a' },
      data: {
        id: '1',
        attributes: { updated_at: NOW, status: 'active', variant_id: 2, first_subscription_item: { quantity: 3 } },
      },
    },
  },
  'meta status': status({}),
  'meta group status': status({ recipient_participant_id: 'p1' }),
  'meta group status by user ID': status({ recipient_participant_user_id: 'u1' }),
  'meta payment status': status({ payment: { transaction: { id: 't1', status: 'success' } } }),
  'meta changes without IDs': { ...meta({ id: 'A', changes: [CHANGE] }, { id: 'B', changes: [CHANGE] }), events: 2 },
  'meta change behind a dropped message': {
    ...meta({ messaging: [{ message: { mid: 'm1' } }] }, { id: 'A', changes: [CHANGE] }),
    events: 2,
  },
  'meta with an id function': { ...status({ recipient_participant_id: 'p1' }), hasIdFunction: true },
  'microsoftGraph with an etag': graph({ resourceData: { '@odata.etag': 'v1' } }),
  'microsoftGraph without an ID': graph({}),
  plaid: plaid({}),
  'plaid transfer': plaid({ transfer_id: 't1' }),
  'plaid with a timestamp': plaid({ timestamp: NOW }),
  'postmark click': {
    preset: 'postmark',
    type: 'Click',
    body: { RecordType: 'Click', MessageID: 'm1', Recipient: 'r', ReceivedAt: NOW, OriginalLink: 'l' },
  },
  'razorpay refund': {
    ...razorpay('refund'),
    similar: { ...razorpay('refund', { notes: 'n' }), outcome: 'duplicate' },
  },
  'razorpay transfer': razorpay('transfer'),
  'razorpay dispute': razorpay('dispute'),
  sendgrid: { preset: 'sendgrid', type: 'a', body: [{ event: 'a', sg_event_id: 'e1' }, { event: 'a' }], events: 2 },
  'shopify events': {
    preset: 'shopify',
    options: { family: 'events' },
    type: 'a',
    ...shopifyEvent('w1'),
    similar: { ...shopifyEvent('w2'), outcome: 'processed' },
  },
  standardWebhooksV1a: { preset: 'standardWebhooksV1a', type: 'a', body: { type: 'a' } },
  'twilio message': { ...twilio(SMS), similar: { body: FALLBACK, outcome: 'duplicate' } },
  'twilio fallback request': twilio(FALLBACK),
  'twilio call with a query': {
    ...twilio(CALL, 'in-progress'),
    query: 'step=1',
    similar: { body: `${CALL}&Digits=1`, outcome: 'parked' },
  },
  'twilio callback': twilio('RecordingSid=RE1'),
  'twilio callback with a token': { ...twilio('RecordingSid=RE1'), headers: TOKEN },
  'twilio with an id function': { ...twilio('RecordingSid=RE1'), hasIdFunction: true },
  'twilio stream of one': { ...stream('EZ1'), headers: TOKEN },
  'twilio stream of two': stream('EZ1', 'EZ2'),
  'twitch revocation': { preset: 'twitch', type: 'a', body: { subscription: { type: 'a', status: 'user_removed' } } },
  'zendesk trigger': {
    preset: 'zendesk',
    type: 'a',
    ...trigger('i1'),
    similar: { ...trigger('i2'), outcome: 'processed' },
  },
  'zoom recording': recording({ uuid: 'u1' }),
  'zoom session recording': recording({ session_id: 's1' }),
};

/**
 * Cases whose providers send identical bytes for different changes, so every delivery is deliberately treated as a new
 * event.
 */
export const NEVER_DUPLICATES: readonly string[] = ['dropbox', 'microsoftGraph without an ID', 'plaid'];

import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const MONTH_MS = 30 * 86_400_000;

const event: BuildSample = ({ id, type, now }) => ({
  api_version: '1.0',
  event: {
    id,
    type,
    event_timestamp_ms: now,
    app_user_id: 'user_sample',
    original_app_user_id: 'user_sample',
    aliases: ['user_sample'],
    entitlement_ids: ['pro'],
    product_id: 'pro_monthly',
    environment: 'SANDBOX',
    store: 'APP_STORE',
    expiration_at_ms: type === 'EXPIRATION' ? now : now + MONTH_MS,
    original_transaction_id: '7001',
    transaction_id: String(serialOf(id)),
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { INITIAL_PURCHASE: event, RENEWAL: event, CANCELLATION: event, EXPIRATION: event, TEST: event },
};

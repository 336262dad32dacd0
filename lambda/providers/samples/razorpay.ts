import { type BuildSample, type ProviderSamples, toSeconds } from '../engine/sample.ts';

const event: BuildSample = ({ id, type, now }) => ({
  entity: 'event',
  account_id: 'acc_sample',
  event: type,
  contains: ['payment'],
  payload: {
    payment: {
      entity: {
        id,
        entity: 'payment',
        amount: 50_000,
        currency: 'INR',
        status: 'captured',
        created_at: toSeconds(now),
      },
    },
  },
  created_at: toSeconds(now),
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'payment.captured': event },
  generic: event,
  newId: (uuid) => `pay_${uuid.replaceAll('-', '').slice(0, 14)}`,
};

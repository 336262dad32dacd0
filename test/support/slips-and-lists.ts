import { defineSources, hmac, standardWebhooks } from 'oncehook';
import { creditSlip } from '../../lambda/handlers/credit-slip.ts';

const lists = hmac({ header: 'x-signature', id: '$.id', type: '$.type', batch: '$', redelivers: true });

/** The benchmark's sources: `bazaar` sends single events, and `lists` sends large batches. */
export const sources = defineSources({
  bazaar: { provider: standardWebhooks(), on: { 'slip.credited': creditSlip } },
  lists: { provider: lists, process: 'queued', on: { delivered: async () => {} } },
});

import { defineSources, type Handler, hmac, standardWebhooks } from 'oncehook';
import { credit } from '../../lambda/handlers/credit.ts';
import type { SlipCredited } from '../../lambda/handlers/credit-slip.ts';

/** Makes one write and emits one message, like the code that the benchmark compares it with. */
const creditSlip: Handler<SlipCredited> = async ({ body: { data } }, work) => {
  credit(work, data.account, data.amount);
  return { account: data.account };
};

const lists = hmac({ header: 'x-signature', id: '$.id', type: '$.type', batch: '$', redelivers: true });

/** The benchmark's sources: `bazaar` sends single events, and `lists` sends large batches. */
export const sources = defineSources({
  bazaar: { provider: standardWebhooks(), on: { 'slip.credited': creditSlip } },
  lists: { provider: lists, process: 'queued', on: { delivered: async () => {} } },
});

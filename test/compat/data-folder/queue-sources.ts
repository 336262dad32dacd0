/** The application that fills a data folder's queues while it is recorded, and that then opens the folder. */
import { defineSources, onceConsumer, Permanent, RetryLater, standardWebhooks } from 'oncehook';

export const sources = defineSources({
  shop: {
    provider: standardWebhooks(),
    on: {
      waiting: async () => {
        throw new RetryLater(3600, 'the ledger is closed');
      },
      parked: async () => {
        throw new Permanent('the account is closed');
      },
      emitting: async (_, work) => work.emit('receipt.requested', {}),
    },
  },
});

export const consumer = onceConsumer(async () => {
  throw new RetryLater(3600, 'the mail API is down');
});

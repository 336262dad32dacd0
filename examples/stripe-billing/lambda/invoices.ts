import type { Handler } from 'oncehook';
import { z } from 'zod';
import { Revenue } from './entities.ts';

/** The fields that the handlers rely on. An event that fails validation is parked. */
export const InvoiceEvent = z.object({
  created: z.int(),
  data: z.object({
    object: z.object({ id: z.string().min(1), customer: z.string(), currency: z.string(), amount_paid: z.int() }),
  }),
});

type InvoiceHandler = Handler<z.infer<typeof InvoiceEvent>>;

export const recordPayment: InvoiceHandler = async (event, work) => {
  const { id, customer: customerId, currency, amount_paid: total } = event.body.data.object;
  // Stripe can send two events for one payment.
  work.alsoOnce(`invoice-paid:${id}`);
  work.write({ Update: Revenue.update({ customerId, currency }).add({ total }).params() });
};

/** Stops renewals for a customer whose invoice was written off. The consumer makes the Stripe calls. */
export const stopRenewals: InvoiceHandler = async (event, work) => {
  work.emit('renewals.stop', { customer: event.body.data.object.customer, asOf: event.body.created });
};

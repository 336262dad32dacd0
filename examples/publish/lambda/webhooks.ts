import { defineSources, publish, stripe } from 'oncehook';

/** Every event goes to the bus, and paid invoices also go to a queue. The names are keys of `targets` in bin/app.ts. */
export const sources = defineSources(
  {
    stripe: {
      provider: stripe({ mode: process.env['STAGE'] === 'live' ? 'live' : 'test' }),
      on: { '*': publish('billing'), 'invoice.paid': publish(['billing', 'invoices']) },
    },
  },
  { strict: true },
);

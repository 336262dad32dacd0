import type { HmacOptions } from 'oncehook';

/** Replace these examples. The other options are in node_modules/oncehook/docs/guides/custom-providers.md. */
export const hmacOptions: HmacOptions = {
  // By default, this header holds the HMAC-SHA256 of the body, in hex.
  header: 'x-example-signature',
  // The ID must differ between events, and stay the same in a retry. An order's or a payment's ID is not enough.
  id: '$.id',
  type: '$.type',
  // Whether the provider retries a failed delivery.
  redelivers: false,
};

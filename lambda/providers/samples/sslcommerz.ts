import type { BuildSample, ProviderSamples, SampleEvent } from '../engine/sample.ts';

/** The fields common to all samples. `verify_key` and `verify_sign` are added when the body is signed. */
const payment = ({ type, iso }: SampleEvent) => ({
  status: type,
  tran_date: iso.slice(0, 19).replace('T', ' '),
  amount: '250.00',
  store_amount: '243.75',
  currency: 'BDT',
  bank_tran_id: '151114130739SAMPLE',
  card_type: 'BKASH-BKash',
  store_id: 'sample-store',
  risk_level: '0',
  risk_title: 'Safe',
});

const paid: BuildSample = (event) => ({ tran_id: 'cart-sample', val_id: event.id, ...payment(event) });

/** A failed or cancelled payment, which has no `val_id`. */
const unpaid: BuildSample = (event) => ({
  tran_id: event.id,
  ...payment(event),
  error: 'Invalid expiration date',
});

export const samples: ProviderSamples = {
  types: { VALID: paid, FAILED: unpaid, CANCELLED: unpaid },
  generic: paid,
  form: true,
  newId: (uuid) => uuid.replaceAll('-', ''),
};

import type Stripe from 'stripe';
import { AMOUNT, CUSTOMER, DAY_SECONDS, nulls, type Origin } from './fields.ts';

/** The fields by which a refund or a dispute refers to the whole of a payment. */
const ofPayment = ({ created, serial }: Origin) => ({
  amount: AMOUNT,
  charge: `ch_sample_${serial}`,
  created,
  currency: 'eur',
  metadata: {},
  payment_intent: `pi_sample_${serial}`,
});

/** A successful refund of a whole payment. */
export const refund = (origin: Origin): Stripe.Refund => ({
  id: `re_sample_${origin.serial}`,
  object: 'refund',
  customer: CUSTOMER.id,
  status: 'succeeded',
  ...ofPayment(origin),
  reason: 'requested_by_customer',
  ...nulls(
    'application balance_transaction customer_account payment_method receipt_number',
    'source_transfer_reversal transfer_reversal',
  ),
});

/** The withdrawal of the disputed funds if `amount` is negative, and otherwise their return. */
const adjustment = ({ created, serial }: Origin, amount: number): Stripe.BalanceTransaction => ({
  id: `txn_sample_${serial}_${amount < 0 ? 'out' : 'in'}`,
  object: 'balance_transaction',
  status: 'available',
  created,
  currency: 'eur',
  amount,
  available_on: created,
  balance_type: 'payments',
  fee: 0,
  fee_details: [],
  net: amount,
  reporting_category: amount < 0 ? 'dispute' : 'dispute_reversal',
  source: `du_sample_${serial}`,
  type: 'adjustment',
  ...nulls('description exchange_rate'),
});

/** A chargeback of a whole payment. */
export function dispute(origin: Origin, status: 'needs_response' | 'under_review' | 'won'): Stripe.Dispute {
  const hasEvidence = status !== 'needs_response';
  return {
    id: `du_sample_${origin.serial}`,
    object: 'dispute',
    status,
    ...ofPayment(origin),
    livemode: false,
    balance_transactions: (status === 'won' ? [-AMOUNT, AMOUNT] : [-AMOUNT]).map((sum) => adjustment(origin, sum)),
    enhanced_eligibility_types: [],
    evidence: {
      access_activity_log: hasEvidence ? 'The customer signed in and used the purchase.' : null,
      customer_email_address: CUSTOMER.email,
      customer_name: CUSTOMER.name,
      enhanced_evidence: {},
      ...nulls(
        'appeal billing_address cancellation_policy cancellation_policy_disclosure cancellation_rebuttal',
        'customer_communication customer_purchase_ip customer_signature duplicate_charge_documentation',
        'duplicate_charge_explanation duplicate_charge_id product_description receipt refund_policy',
        'refund_policy_disclosure refund_refusal_explanation service_date service_documentation shipping_address',
        'shipping_carrier shipping_date shipping_documentation shipping_tracking_number uncategorized_file',
        'uncategorized_text',
      ),
    },
    evidence_details: {
      due_by: origin.created + 14 * DAY_SECONDS,
      enhanced_eligibility: {},
      has_evidence: hasEvidence,
      past_due: false,
      submission_count: hasEvidence ? 1 : 0,
      submission_method: hasEvidence ? 'manual' : 'not_submitted',
    },
    intended_submission_method: null,
    is_charge_refundable: status === 'won',
    reason: 'product_not_received',
  };
}

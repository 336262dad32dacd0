import type Stripe from 'stripe';

/** Minor units: 49.00. */
export const AMOUNT = 4900;

/** All samples describe one customer with one subscription, so they can be sent as a sequence. */
export const CUSTOMER = { id: 'cus_sample_lighthouse', name: 'Lighthouse Bakery', email: 'billing@lighthouse.example' };
export const SUBSCRIPTION_ID = 'sub_sample_lighthouse';

export const DAY_SECONDS = 86_400;

type Words<Text extends string> = Text extends `${infer Word} ${infer Rest}` ? Word | Words<Rest> : Text;

/** An object whose fields, given as space-separated names, are `null`. The compiler checks the names against the SDK's types. */
export const nulls = <Names extends string>(...lines: readonly Names[]): Record<Words<Names>, null> =>
  Object.fromEntries(lines.flatMap((line) => line.split(' ')).map((name) => [name, null])) as Record<
    Words<Names>,
    null
  >;

/** A Stripe list with one item. */
export const listOf = <Item>(url: string, item: Item): Stripe.ApiList<Item> => ({
  object: 'list',
  data: [item],
  has_more: false,
  url,
});

/** What distinguishes the objects of one sample event from those of another. */
export interface Origin {
  /** In epoch seconds. */
  readonly created: number;
  readonly serial: number;
}

/** Runs the template's comparison and its corrections after a history in which events were lost. */
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import Stripe from 'stripe';
import type { Subscription } from './subscription.ts';

interface Difference {
  readonly id: string;
  readonly accountId?: string;
}

/** The exports of the template's `bin/differences.ts`. */
export interface Comparer {
  differences(comparison: object): Promise<readonly Difference[]>;
  fixableIn(found: readonly Difference[]): readonly string[];
  resyncOf(id: string, livemode: boolean): { readonly id: string };
}

interface Aftermath {
  readonly subscriptions: readonly Subscription[];
  /** The IDs of the subscriptions that lost an event. */
  readonly damaged: ReadonlySet<string>;
  /** The accounts whose access is wrong. */
  readonly wrongAccounts: readonly string[];
  /** Delivers the resyncs of these subscriptions, with faults. */
  readonly correct: (ids: readonly string[]) => Promise<void>;
}

/** Returns what the comparison got wrong, before and after the corrections. */
export async function compareAndFix(template: Comparer, aftermath: Aftermath): Promise<readonly string[]> {
  const { subscriptions, damaged, wrongAccounts, correct } = aftermath;
  const billing = { client: new DynamoDBClient({}), table: 'billing' };
  const api = new Stripe('sk_test_model', { httpClient: Stripe.createFetchHttpClient() });
  const compare = () => template.differences({ api, billing, livemode: false, settle() {}, progress() {} });
  const ownerless = subscriptions
    .filter(({ owed, seller, status }) => owed.account === undefined && seller === undefined && isBilled(status))
    .map(({ id }) => id);

  const found = await compare();
  await correct(template.fixableIn(found));
  const left = (await compare()).map(({ id }) => id);
  billing.client.destroy();

  return [
    ...wrongAccounts.flatMap((account) =>
      found.some((each) => each.accountId === account) ? [] : `misses ${account}`,
    ),
    ...found.flatMap(({ id }) => (damaged.has(id) || ownerless.includes(id) ? [] : `accuses ${id}`)),
    ...(left.join() === ownerless.join() ? [] : [`ends with [${left}] instead of [${ownerless}]`]),
  ].map((problem) => `comparison: ${problem}`);
}

const isBilled = (status: string): boolean => !['incomplete', 'incomplete_expired', 'canceled'].includes(status);

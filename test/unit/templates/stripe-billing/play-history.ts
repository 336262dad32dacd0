/** Delivers a random history of subscriptions to the template, with duplicates, overlaps, crashes and outages. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isDeepStrictEqual } from 'node:util';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { vi } from 'vitest';
import type { access } from '../../../../examples/stripe-billing/app/access.ts';
import { hours, type Sources } from '../../../../lambda/oncehook.ts';
import type { TestReceiver } from '../../../../packages/local/testing/api.ts';
import { controlOf } from '../../../../packages/local/testing/control.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { createRandom } from '../../../support/payments/random.ts';
import { type Comparer, compareAndFix } from './compare-and-fix.ts';
import { expectedAccess, timesToCheck } from './expected-access.ts';
import { ACCOUNTS, change, hasEnded, type StripeEvent, signUp } from './life-cycle.ts';
import { listAt, resourceAt } from './stripe-api.ts';
import { type Subscription, snapshotOf } from './subscription.ts';

export interface Template extends Comparer {
  readonly sources: Sources;
  readonly access: typeof access;
}

const SUBSCRIPTIONS = 8;
const START = 1_800_000_000;

interface Delivery {
  readonly source: 'stripe' | 'resync';
  readonly subscription: Subscription;
  readonly body: { readonly id: string };
}

/**
 * Returns the differences from the expected result, the story of each subscription, and the faults that occurred.
 * With `losesEvents`, the history ends with what `npm run compare -- --fix` does.
 */
export async function playHistory(template: Template, seed: string, losesEvents = false) {
  const [atStripe, network] = [createRandom(`${seed} stripe`), createRandom(`${seed} network`)];
  const tables = { billing: { partitionKey: 'pk', sortKey: 'sk' } };
  await using receiver = await testReceiver({ sources: template.sources, tables, now: new Date(START * 1000) });
  const subscriptions = new Map<string, Subscription>();
  const changesLeft = new Map<Subscription, number>();
  const stories: string[] = [];
  const pending: Delivery[] = [];
  /** Whether each event should end as processed. The others change nothing, or belong to no account. */
  const isApplicable = new Map<string, boolean>();
  /** The IDs of the subscriptions that have lost an event, and of those that lose all and so must be imported. */
  const [damaged, unheard] = [new Set<string>(), new Set<string>()];
  const faults = { duplicates: 0, overlaps: 0, crashes: 0, apiErrors: 0, wrongAfterLoss: 0 };
  let [eventCount, outageLeft, isOverlapping, isCalm] = [0, 0, false, false];

  function enqueue(
    subscription: Subscription,
    events: readonly StripeEvent[],
    envelope: object = { livemode: false },
  ): void {
    for (const { type, object } of events) {
      // Only Checkout's event knows the account of a Payment Link, so no comparison could replace it.
      const mayBeLost = losesEvents && type !== 'checkout.session.completed';
      if (unheard.has(subscription.id) || (mayBeLost && network.happens(0.4))) {
        damaged.add(subscription.id);
        stories.push(`${subscription.id} loses ${type}`);
        continue;
      }
      const id = `evt_${++eventCount}`;
      const body = structuredClone({
        id,
        type,
        created: START,
        account: subscription.seller,
        data: { object },
        ...envelope,
      });
      pending.push({ source: 'stripe', subscription, body });
      isApplicable.set(id, subscription.owed.account !== undefined && !type.endsWith('.pending_update_expired'));
    }
  }

  function changeOnce(subscription: Subscription): void {
    const left = changesLeft.get(subscription) ?? 0;
    const changed = left === 0 ? undefined : change(subscription, atStripe);
    changesLeft.set(subscription, Math.max(0, left - 1));
    if (changed === undefined) return;
    stories.push(`${subscription.id} ${changed.name}`);
    enqueue(subscription, changed.events);
  }

  async function deliver(delivery: Delivery): Promise<void> {
    pending.splice(pending.indexOf(delivery), 1);
    const { status } = await receiver.send(delivery.source, delivery.body);
    if (status >= 400 && status < 409) throw new Error(`${delivery.body.id} was rejected`);
    const isRepeated = !isCalm && network.happens(0.15);
    if (isRepeated) faults.duplicates += 1;
    if (status !== 200 || isRepeated) pending.push(delivery);
  }

  /** While one response is on its way, the subscription changes again, and its other events arrive. */
  async function overlap(subscription: Subscription): Promise<void> {
    isOverlapping = true;
    faults.overlaps += 1;
    changeOnce(subscription);
    for (const delivery of pending.filter((each) => each.subscription === subscription)) await deliver(delivery);
    isOverlapping = false;
  }

  // The overlapping deliveries must not inherit the context of the handler that is waiting.
  const inTestContext = AsyncLocalStorage.snapshot();
  using _api = vi.spyOn(globalThis, 'fetch').mockImplementation(async (input) => {
    if (!isCalm && outageLeft === 0 && network.happens(0.03)) outageLeft = network.between(1, 6);
    if (!isCalm && outageLeft > 0) {
      [outageLeft, faults.apiErrors] = [outageLeft - 1, faults.apiErrors + 1];
      return errorResponse(network.pick([404, 429, 500]));
    }
    const url = new URL(String(input));
    const list = listAt(url, [...subscriptions.values()]);
    if (list !== undefined) return Response.json(list);
    const subscription = subscriptions.get(url.searchParams.get('subscription') ?? url.pathname.split('/')[3] ?? '');
    if (subscription === undefined) return errorResponse(404);
    const response = Response.json(resourceAt(url, subscription));
    if (!isCalm && !isOverlapping && network.happens(0.2)) await inTestContext(overlap, subscription);
    return response;
  });
  controlOf(receiver).interference = {
    interleave: async () => undefined,
    warn() {},
    async at(point) {
      if (isCalm || point === 'settle' || !network.happens(0.04)) return 'continue';
      faults.crashes += 1;
      return 'crash';
    },
  };

  for (let n = 1; n <= SUBSCRIPTIONS; n += 1) {
    const { subscription, events } = signUp(`sub_${n}`, START + n, atStripe);
    subscriptions.set(subscription.id, subscription);
    changesLeft.set(subscription, subscription.owed.account === undefined ? 0 : atStripe.between(0, 5));
    if (losesEvents && subscription.owed.isPayerKnown && network.happens(0.25)) unheard.add(subscription.id);
    stories.push(`${subscription.id} begins as ${JSON.stringify([subscription.status, subscription.owed])}`);
    enqueue(subscription, events);
  }
  // Someone with the signing secret sends a sample, whose subscription Stripe does not have.
  const sample = signUp('sub_sample_1', START, createRandom('sample')).subscription;
  Object.assign(sample, { status: 'active', seller: undefined, metadata: { account_id: 'mallory' } });
  sample.owed.account = undefined;
  enqueue(sample, [{ type: 'customer.subscription.created', object: snapshotOf(sample) }], {});

  async function playToTheEnd(): Promise<void> {
    isCalm = false;
    for (;;) {
      const [changing] = atStripe.shuffle([...changesLeft].filter(([, left]) => left > 0));
      const [next] = network.shuffle(pending);
      if (next !== undefined && (changing === undefined || network.happens(0.75))) await deliver(next);
      else if (changing !== undefined) changeOnce(changing[0]);
      else break;
      await receiver.advance(network.between(0, 20_000));
    }
    isCalm = true;
    await receiver.advance(hours(2));
  }

  async function repair(all: readonly Subscription[]): Promise<readonly string[]> {
    // An import leaves out the subscriptions that have ended.
    for (const each of all) if (unheard.has(each.id) && hasEnded(each)) each.owed.account = undefined;
    const wrongAccounts = [...(await wrongAccess(template, all)).keys()];
    faults.wrongAfterLoss = wrongAccounts.length;
    const emitted = receiver.messages.length;
    const correct = (ids: readonly string[]) => {
      for (const subscription of all.filter(({ id }) => ids.includes(id))) {
        const body = { ...template.resyncOf(subscription.id, false), id: `evt_${++eventCount}`, created: START };
        pending.push({ source: 'resync', subscription, body });
      }
      return playToTheEnd();
    };
    const problems = await compareAndFix(template, { subscriptions: all, damaged, wrongAccounts, correct });
    return [...problems, ...receiver.messages.slice(emitted).map(() => 'mail: a correction sent one')];
  }

  await playToTheEnd();
  const all = [...subscriptions.values()];
  const problems = [
    ...(losesEvents ? await repair(all) : []),
    ...wrongOutcomes(receiver, isApplicable),
    ...(await wrongAccess(template, all)).values(),
  ];
  return { problems, stories, faults };
}

const errorResponse = (status: number): Response => Response.json({ error: { message: 'simulated' } }, { status });

function wrongOutcomes(
  { outcomes, messages }: TestReceiver,
  isApplicable: ReadonlyMap<string, boolean>,
): readonly string[] {
  // An attempt that crashes after its commit reports nothing, and the next one reports a duplicate.
  const applied = new Set(outcomes.flatMap(({ id, outcome }) => (/^(processed|duplicate)$/.test(outcome) ? id : [])));
  const welcomes = messages.map(({ payload }) => JSON.stringify(payload));
  return [
    ...welcomes.flatMap((each, n) => (welcomes.indexOf(each) === n ? [] : `mail: ${each} is welcomed twice`)),
    ...[...isApplicable].flatMap(([id, expected]) =>
      applied.has(id) === expected ? [] : `outcome: ${id} is ${expected ? 'not ' : ''}applied`,
    ),
    ...outcomes.flatMap(({ id, warnings = [] }) => warnings.map((warning) => `warning: ${id} has ${warning}`)),
  ];
}

/** Returns one problem for each account whose access is wrong. */
async function wrongAccess(template: Template, all: readonly Subscription[]): Promise<ReadonlyMap<string, string>> {
  const billing = { client: new DynamoDBClient({}), table: 'billing' };
  const problems = new Map<string, string>();
  for (const account of [...ACCOUNTS, 'mallory', 'undefined']) {
    const own = all.filter(({ owed }) => owed.account === account);
    for (const at of timesToCheck(own, START)) {
      const { plans, subscriptions } = await template.access(billing, account, new Date(at * 1000));
      const actual = {
        plans: plans.map(({ quantity, product }) => `${quantity} ${product}`).toSorted(),
        customers: subscriptions.flatMap(({ customer }) => customer ?? []).toSorted(),
        unpaid: subscriptions.flatMap(({ id, isUnpaid }) => (isUnpaid ? id : [])).toSorted(),
      };
      const expected = expectedAccess(own, at);
      if (!isDeepStrictEqual(actual, expected))
        problems.set(account, `access: ${JSON.stringify({ account, at, actual, expected })}`);
    }
  }
  billing.client.destroy();
  return problems;
}

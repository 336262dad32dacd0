/** Runs both sides of each sample in the review checklist. The wrong one must give the result that the page has in bold. */
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  defineSources,
  type EventRule,
  type Handler,
  onceConsumer,
  standardWebhooks,
} from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { blocksOf, sideOf, textOf } from '../../support/docs/pages.ts';
import { runSample } from '../../support/docs/run-sample.ts';
import { captureWarnings } from '../../support/flows/a-handler-receiver.ts';

const PAGE = 'docs/guides/handler-checklist.md';
const PAYMENT = { type: 'paid', paymentId: 'p1', account: 'ada', amount: 100, status: 'paid', version: 1 };

/** Gets a function that loads the sample, which creates its DynamoDB client, and returns the result to compare. */
type Scenario = (load: () => never) => Promise<unknown>;

const receiverOf = (paid: Handler | EventRule, consumer?: ReturnType<typeof onceConsumer>) =>
  testReceiver({
    sources: defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }),
    tables: { accounts: { partitionKey: 'accountId' } },
    ...(consumer && { consumer }),
  });

const sending =
  (attribute: string, ...changes: readonly object[]): Scenario =>
  async (load) => {
    await using receiver = await receiverOf(load());
    for (const change of changes) await receiver.send('shop', { ...PAYMENT, ...change });
    expect(receiver.parked).toEqual([]);
    return receiver.get('accounts', { accountId: 'ada' })?.[attribute] ?? 0;
  };

const failingAfterTheWrite: Scenario = async (load) => {
  let runs = 0;
  await using receiver = await receiverOf(async (event, work) => {
    await (load() as Handler)(event, work);
    if (++runs === 1) throw new Error('connection reset');
  });
  await receiver.send('shop', PAYMENT);
  await receiver.drain();
  return receiver.get('accounts', { accountId: 'ada' })?.['balance'];
};

const withdrawingTogether: Scenario = async (load) => {
  const bothHaveRead = Promise.withResolvers<void>();
  let runs = 0;
  await using receiver = await receiverOf(async (event, work) => {
    await (load() as Handler)(event, work);
    if (++runs === 2) bothHaveRead.resolve();
    await bothHaveRead.promise;
  });
  receiver.seed('accounts', { accountId: 'ada', balance: 100 });
  await Promise.all(['w1', 'w2'].map((paymentId) => receiver.send('shop', { ...PAYMENT, paymentId, amount: 80 })));
  await receiver.drain();
  return receiver.get('accounts', { accountId: 'ada' })?.['balance'];
};

/** The bank responds to the first call with 503. */
const payingOut =
  (hasFirstActed: boolean): Scenario =>
  async (load) => {
    const payouts = new Set<unknown>();
    let calls = 0;
    const bank = vi.spyOn(globalThis, 'fetch').mockImplementation(async (_url, request) => {
      if (++calls > 1 || hasFirstActed) payouts.add(new Headers(request?.headers).get('idempotency-key') ?? Symbol());
      return new Response(null, { status: calls === 1 ? 503 : 200 });
    });
    onTestFinished(() => bank.mockRestore());
    const consumer = onceConsumer({ payout: load() });
    await using receiver = await receiverOf(async (_event, work) => work.emit('payout', PAYMENT), consumer);
    await receiver.send('shop', PAYMENT);
    await receiver.drain();
    expect(receiver.parked).toEqual([]);
    return payouts.size * 100;
  };

/** In the page's order, each with its right result. */
const SCENARIOS: readonly (readonly [Scenario, unknown])[] = [
  [failingAfterTheWrite, 100],
  [sending('balance', {}, {}), 100],
  [sending('balance', {}, { paymentId: 'p2' }), 200],
  [sending('balance', { status: 'pending' }, {}), 100],
  [sending('planStatus', { status: 'canceled', version: 2 }, { status: 'active' }), 'canceled'],
  [withdrawingTogether, 20],
  [payingOut(false), 100],
  [payingOut(true), 100],
];

const [shared, ...diffs] = blocksOf(PAGE);
const questions = [...textOf(PAGE).matchAll(/^## (\d\. .+)\n\n.*\*\*(.+?)\*\*/gm)];

it.each(questions.map(([, title, wrong], n) => ({ title, wrong, n })))('$title', async ({ wrong, n }) => {
  captureWarnings();
  const [scenario, right] = SCENARIOS[n] ?? expect.fail('no scenario');
  const run = (sign: '-' | '+') =>
    scenario(() => runSample(`${shared?.code}${sideOf(diffs[n]?.code ?? '', sign)}`).handler as never);

  expect([String(await run('-')), await run('+')]).toEqual([wrong, right]);
});

it('runs every sample of the page', () => {
  expect([questions.length, diffs.length]).toEqual([SCENARIOS.length, SCENARIOS.length]);
});

/** Checks the `stripe-billing` template against a model of Stripe. Set `SEED` for the first seed, and `SEEDS` to run more. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { copyTemplate } from '../../../support/payments/template.ts';
import { playHistory, type Template } from './play-history.ts';

type Edit = readonly [file: string, from: string | RegExp, to: string];

/** The revenue handler needs ElectroDB, which only the template installs. The model sends it no event. */
const WITHOUT_REVENUE: Edit = ['lambda/invoices.ts', "import { Revenue } from './entities.ts';", ''];

async function importTemplate(...edits: readonly Edit[]): Promise<Template> {
  const folder = copyTemplate('stripe-billing');
  for (const [file, from, to] of [WITHOUT_REVENUE, ...edits]) {
    const code = readFileSync(join(folder, file), 'utf8');
    expect(code).toMatch(from);
    writeFileSync(join(folder, file), code.replace(from, to));
  }
  const files = ['lambda/webhooks.ts', 'app/access.ts', 'bin/differences.ts'];
  return Object.assign({}, ...(await Promise.all(files.map((file) => import(join(folder, file))))));
}

const seeds = (first: number, count: number): string[] => Array.from({ length: count }, (_, n) => String(first + n));

const FAULTS = ['apiErrors', 'crashes', 'duplicates', 'overlaps'];

it.each([
  ['whatever happens to the events', false, 20, FAULTS],
  ['after it has lost events and corrected the differences', true, 10, [...FAULTS, 'wrongAfterLoss']],
])('gives every account the right access, %s', { timeout: 1_800_000 }, async (_case, losesEvents, count, expected) => {
  const template = await importTemplate();
  const occurred = new Set<string>();

  for (const seed of seeds(Number(process.env['SEED'] ?? 1), Number(process.env['SEEDS'] ?? count))) {
    const { problems, stories, faults } = await playHistory(template, seed, losesEvents);

    expect(problems, `SEED=${seed}\n${stories.join('\n')}`).toEqual([]);
    for (const [fault, times] of Object.entries(faults)) if (times > 0) occurred.add(fault);
  }

  expect([...occurred].toSorted()).toEqual(expected);
});

/**
 * The seed that last exposed each missing rule, unless that is 1. It runs first, so a stale entry costs only time. `--silent=false` shows
 * the seeds of a run.
 */
const KNOWN_SEEDS: Readonly<Record<string, number>> = {
  serialize: 4,
  'the event of a void invoice': 17,
  'the refusal of past_due': 7,
  'the refusal of unpaid': 10,
  'the refusal of paused': 3,
  'the rule for a failed first debit': 3,
  'the margin for an invoice that precedes its period': 3,
  'the exception for an expired upgrade': 5,
  'the exception for a sent invoice': 3,
  'the later pages of invoices': 3,
  'the later items': 3,
  'the rule for no seats': 13,
  'the date of a cancellation': 4,
  'the cancellation at the end of a period': 5,
  "the metadata's priority": 4,
  'the stored account': 4,
  "the removal of a moved subscription's item": 7,
  'the refusal of the account "undefined"': 2,
  'the mark of a failed first debit': 3,
  'canceled subscriptions': 3,
  'the silence of a correction': 4,
};

/** Plays histories on an edited template until one has a problem of this kind. */
async function firstProblem(edit: Edit, kind: string, losesEvents = false, first = 1): Promise<string | undefined> {
  const template = await importTemplate(edit);
  for (const seed of new Set([String(first), ...seeds(1, 50)])) {
    const { problems } = await playHistory(template, seed, losesEvents);
    const found = problems.find((problem) => problem.startsWith(kind));
    if (found === undefined) continue;
    console.info(`Exposed by seed ${seed}.`);
    return found;
  }
  return undefined;
}

const [RULE, PLANS, API] = ['lambda/subscriptions.ts', 'lambda/plans.ts', 'lambda/stripe-api.ts'];

it.each<[string, ...Edit]>([
  ['serialize', RULE, /serialize: .*/, ''],
  [
    'the fetch',
    RULE,
    'await fetchCurrent(await stripeApi(), id)',
    "{ ...($&), ...('items' in body.data.object && { subscription: body.data.object }) }",
  ],
  ["Checkout's event", 'lambda/webhooks.ts', /'checkout.session.completed': .*/, ''],
  ['the event of a void invoice', 'lambda/webhooks.ts', /'invoice.voided': .*/, ''],
  ['the plan of a trial', PLANS, ", 'trialing'", ''],
  ...['incomplete', 'past_due', 'unpaid', 'paused', 'canceled'].map((status): [string, ...Edit] => [
    `the refusal of ${status}`,
    PLANS,
    "'trialing'",
    `$&, '${status}'`,
  ]),
  ['the rule for a failed first debit', PLANS, 'voidInvoices.find(isFailedFirstDebit)', 'undefined'],
  [
    'the plan that follows a failed first debit',
    PLANS,
    ' && item.current_period_start < failedDebit.created + SAME_PERIOD_SECONDS',
    '',
  ],
  ['the margin for an invoice that precedes its period', PLANS, ' + SAME_PERIOD_SECONDS', ' + 1'],
  ['the exception for an expired upgrade', PLANS, "invoice.billing_reason === 'subscription_create' && ", ''],
  ['the exception for a sent invoice', PLANS, " && invoice.collection_method !== 'send_invoice'", ''],
  ['the later pages of invoices', API, /api\.invoices\.list\(.*options\)/, '(await $&).data'],
  ['the later items', API, 'subscription.items.has_more', 'false'],
  ['the rule for no seats', PLANS, 'quantity !== 0', 'true'],
  ['the days of grace', PLANS, 'periodEnd + GRACE_SECONDS', 'periodEnd'],
  ['the end of a plan by time', 'app/access.ts', 'now.getTime() < until * 1000', 'true'],
  ['the date of a cancellation', PLANS, 'cancel_at ?? ', ''],
  ['the cancellation at the end of a period', PLANS, '(cancel_at_period_end ?', '(false ?'],
  ['one item for each subscription', RULE, 'sk: id', "sk: 'plan'"],
  [
    "the metadata's priority",
    RULE,
    "metadata['account_id'], previous, reference",
    "reference, metadata['account_id'], previous",
  ],
  ['the stored account', RULE, 'previous, reference]', 'reference]'],
  ["the removal of a moved subscription's item", RULE, 'previous !== accountId', 'false'],
  ['the refusal of the account "undefined"', RULE, "'', 'undefined', 'null'", "''"],
  ["the hiding of a stranger's customer ID", RULE, "accountId === metadata['account_id']", 'true'],
  ['the refusal of connected accounts', RULE, 'if (body.account)', 'if (false)'],
  ['the restriction of samples to test events', RULE, 'body.livemode === false', '!body.livemode'],
  ['the mark of a failed first debit', RULE, "isUnpaid: status === 'active'", 'isUnpaid: false'],
])('gives wrong access without %s', { timeout: 600_000 }, async (rule, ...edit) => {
  expect(await firstProblem(edit, 'access:', false, KNOWN_SEEDS[rule])).toBeDefined();
});

it('leaves an event of the account null-island unapplied without verbatim', { timeout: 600_000 }, async () => {
  expect(await firstProblem([RULE, 'verbatim(work, account)', 'account'], 'outcome:')).toContain('is not applied');
});

const COMPARISON = 'bin/differences.ts';

it.each<[string, string, ...Edit]>([
  ['canceled subscriptions', 'comparison:', COMPARISON, "status: 'all', ", ''],
  ['the void invoices', 'comparison:', COMPARISON, 'withVoidInvoice.has(id)', 'false'],
  ['the silence of a correction', 'mail:', 'lambda/mail.ts', ' && !isSilent', ''],
])('corrects lost events wrongly without %s', { timeout: 600_000 }, async (rule, kind, ...edit) => {
  expect(await firstProblem(edit, kind, true, KNOWN_SEEDS[rule])).toBeDefined();
});

/** Removes each rule of the `shopify-orders` template, and expects a test that comes with the template to fail. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { codeOfTemplate } from '../../../support/payments/template.ts';
import { writeProject } from '../../../support/postgres/guide.ts';

type Edit = readonly [module: string, from: string | RegExp, to: string];

/** Runs the tests of one file whose names match, and returns their report. */
async function runTests(file: string, name: string, ...edits: readonly Edit[]): Promise<string> {
  const files: Record<string, string> = {};
  for (const [path, code] of Object.entries(codeOfTemplate('shopify-orders'))) {
    files[path] = code.replace('oncehook-local/testing', '../source/packages/local/testing.ts');
  }
  for (const [module, from, to] of edits) {
    const code = files[`lambda/${module}.ts`] ?? '';
    expect(code).toMatch(from);
    files[`lambda/${module}.ts`] = code.replace(from, to);
  }
  const args = ['--test-reporter=tap', `--test-name-pattern=${name}`, `test/${file}.test.ts`];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: writeProject(files) }).catch(
    (error) => error,
  );
  return stdout;
}

it.each(['orders', 'catch-up'])('passes test/%s.test.ts with every rule', { timeout: 300_000 }, async (file) => {
  expect(await runTests(file, '.')).toMatch(/# pass [1-9]\d*\n# fail 0/);
});

const ORDER_RULES: readonly (readonly [rule: string, test: string, ...Edit])[] = [
  ['the settled version', 'a read from before the payment', 'shipping', 'versionOf(order) !== stored.version', 'false'],
  [
    'the fetch in each attempt to ship',
    'a lost cancellation',
    'shipping',
    /(const stored = .*)([\s\S]*)await requireOrder\(orderId\)/,
    '$1 const first = await work.step("order", () => requireOrder(orderId));$2first',
  ],
  [
    'the refusal of an earlier state',
    'a read from before the cancellation',
    'orders',
    'isStale(order, stored.version)',
    'false',
  ],
  [
    'the stock of a missing order',
    'an order that Shopify no longer returns',
    'orders',
    'await fetchOrder(orderId)',
    "($&) ?? { test: false, createdAt: new Date().toISOString(), cancelledAt: 'now', lineItems: { nodes: [] } }",
  ],
  ...['shipping', 'fulfillment'].map((module) => {
    const skip = 'await requireOrder(orderId).catch(() => null); if (order === null) return';
    return [
      `waiting for a missing order in ${module}`,
      'shipment',
      module,
      'await requireOrder(orderId)',
      skip,
    ] as const;
  }),
  [
    'waiting for a missing order in mail',
    'tracking.stored',
    'mail',
    'fetchAddress, ',
    '() => fetchAddress().catch(() => null), ',
  ],
  ['the cancellation', 'a cancelled order', 'rules', 'cancelledAt || ', ''],
  ['the full refund', 'a full refund', 'rules', "status === 'REFUNDED'", 'false'],
  ['the exception for PARTIALLY_PAID', 'an added item', 'rules', "=== 'VOIDED'", "=== 'PARTIALLY_PAID'"],
  ['the check for errors', 'a refused address', 'shopify-client', 'result.errors?.length', 'false'],
  ['the check for userErrors', 'a refused address', 'shopify-api', /throw .*refused the fulfillment.*/, "return '';"],
  ['the renewal of a refused token', 'a refused address', 'shopify-client', 'token = undefined;', ''],
  ['the cutover', 'an order from before the cutover', 'rules', / && Date.parse\(createdAt\).*;/, ';'],
  ['the exception for test orders', 'a test order', 'rules', /test === \(.*?\) &&/, ''],
  [
    'the exception for fulfilled orders',
    'an order that staff',
    'shipping',
    'lines = unsentIn(order)',
    'lines = soldIn(order)',
  ],
  ['the wait for a hold', 'a held part', 'shipping', 'isHeld(order) || ', ''],
  ['the wait for a held addition', 'a held addition', 'shipping', 'stored.shipmentId && isHeld(order)', 'false'],
  ['the IDs of the fulfillments', 'a held addition', 'fulfillment', '{ fulfillmentIds }', "{}, 'leftOver'"],
  ['the comparison with those IDs', 'a cancelled fulfillment', 'shipping', '.includes(id)', '.length > 0'],
  ["the IDs of staff's fulfillments", 'staff who cancel', 'fulfillment', '= fulfillmentIdsOf(order)', '= []'],
  ['the IDs of a replacement', 'a replaced fulfillment', 'shipping', 'isFulfilled && ', 'false && '],
  ['the hold that looks fulfilled', 'a cancelled fulfillment', 'shipping', 'isPaid && !isHeld(order)', 'isPaid'],
  ['the report of a second parcel', 'a unit that staff', 'fulfillment', 'twice.length > 0', 'false'],
  ['the end of an outdated message', 'an edited order', 'shipping', 'revision < (stored.revision ?? 0)', 'false'],
  [
    'the limit of a fulfillment',
    'an added item',
    'fulfillment',
    'Math.min(part.quantity, left.get(sku) ?? 0)',
    'part.quantity',
  ],
  ['the single park of a large order', 'an order of 90 lines', 'orders', ' && !stored.isTooLarge', ''],
  ['oneRequest', 'a revoked mail key', 'mail', ', { oneRequest: true }', ''],
  [
    'the omission of the address',
    'a redaction',
    'shipping',
    'shipmentId: shipment.id,',
    '$& destination: order.shippingAddress,',
  ],
  ['the removal of the tracking number', 'a redaction', 'privacy', "{}, 'tracking'", "{}, 'leftOver'"],
  ['the rest of a redacted item', 'a redaction', 'privacy', "{}, 'tracking'", "{ reserved: [] }, 'tracking'"],
];

const CHECK_RULES: typeof ORDER_RULES = [
  ['the time in a version', 'a check finds an exchanged', 'rules', 'order.updatedAt + ', ''],
  ['the payment in a version', 'a check finds a change of the payment', 'rules', / \$\{stateOf\(order\)\}/, ''],
  ['the quantity in a version', 'a check finds a change of the quantity', 'rules', / \$\{order.current\w+\}/, ''],
  // The receiver's clock does not move `Date.now()`, so this edit adds the days until the redrive.
  ["the event's time", 'a check that is redriven', 'catch-up', 'Date.parse(body.time)', 'Date.now() + hours(72)'],
  ["the clock's own source", 'a check ships', 'webhooks', /clock: \{/, 'shopify: {'],
  ['the pending version', 'an order that always fails', 'catch-up', ' || version === stored.pendingVersion', ''],
  ['the end of a pending version', 'the next check', 'orders', 'if (stored.pendingVersion)', 'if (false)'],
  ["the owner's email", 'a check ships', 'catch-up', 'counts.recovered > 0', 'false'],
  ['opaque IDs', 'a longer check', 'shopify-api', "'gid://shopify/Order/'", '/\\D/g'],
];

it.each([
  ...ORDER_RULES.map(([rule, test, ...edit]) => ({ file: 'orders', rule, test, edit })),
  ...CHECK_RULES.map(([rule, test, ...edit]) => ({ file: 'catch-up', rule, test, edit })),
])('fails a test without $rule', { timeout: 120_000 }, async ({ file, test, edit }) => {
  expect(await runTests(file, `^${test}`, edit)).toMatch(new RegExp(`^not ok \\d+ - ${test}`, 'm'));
});

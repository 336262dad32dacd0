/** Removes each rule of the `shopify-orders` template, and expects a test that comes with the template to fail. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { blocksOf } from '../../../support/docs/pages.ts';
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
    const path = join('lambda', `${module}.ts`);
    const code = files[path] ?? '';
    expect(code).toMatch(from);
    files[path] = code.replace(from, to);
  }
  const args = ['--test-reporter=tap', `--test-name-pattern=${name}`, `test/${file}.test.ts`];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: writeProject(files) }).catch(
    (error) => error,
  );
  return stdout;
}

it.each(['orders', 'parcel', 'catch-up'])(
  'passes test/%s.test.ts with every rule',
  { timeout: 300_000 },
  async (file) => {
    expect(await runTests(file, '.')).toMatch(/# pass [1-9]\d*\n# fail 0/);
  },
);

type Rules = readonly (readonly [rule: string, test: string, ...Edit])[];

const SKIP_MISSING = 'await requireOrder(orderId).catch(() => null); if (order === null) return';

const ORDER_RULES: Rules = [
  ['one message for each version', 'three webhooks', 'orders', 'version !== stored.version && ', ''],
  ['the end of an outdated message', 'an edited order', 'shipping', 'version !== stored.version', 'false'],
  ["the token request's error", 'a refused token request', 'shopify-client', ', [400]', ''],
  ['the wait', 'an order that is cancelled ten', 'shipping', 'waitMs > 0', 'false'],
  ['the start of the wait', 'the wait catches', 'orders', 'order.createdAt', 'order.updatedAt'],
  ['the exception for pickup', 'an item for pickup', 'order-state', "'PICK_UP', ", ''],
  ['the exception for local delivery', 'an item for local', 'order-state', "'LOCAL', ", ''],
  ['the exception for retail', 'an item for the till', 'order-state', ", 'RETAIL'", ''],
  ['the exception for downloads', 'an item for download', 'order-state', 'lineItem.requiresShipping && ', ''],
  [
    "the fulfillment orders' lines",
    'an item for a fulfillment service',
    'shipping',
    /const lines = .*/,
    "const lines = (await import('./order-state.ts')).soldIn(order);",
  ],
  ['the exception for closed parts', 'an order that staff', 'order-state', "'CLOSED', ", ''],
  ['the wait for a hold', 'an order waits for its routing', 'shipping', "status !== 'OPEN'", 'false'],
  ['the end of the wait for a hold', 'a long hold', 'shipping', 'hours(23)', 'Infinity'],
  ['the time in that reason', 'a long hold', 'shipping', /\$\{order.updatedAt\}/, ''],
  ['the stop after a cancelled fulfillment', 'staff who ship by hand', 'shipping', "status === 'CANCELLED'", 'false'],
  ['the wait for routing', 'an order waits for its routing', 'shipping', 'hours(1)', '0'],
  ['the end of that wait', 'an order of which Shopify assigns', 'shipping', 'hours(1)', 'Infinity'],
  ["the version of a part's lines", 'an item that is added between', 'shopify-api', /requireVersion\(part.*/, ''],
  ["the shop's own rule", 'the tag', 'shipping', 'reasonToHold(order)', 'undefined'],
  ['one email for each reason', 'the tag', 'mail', 'told.includes(digest)', 'false'],
  ['the refusal as a reason', 'a refused address', 'carrier', ', [400, 422]', ''],
  ['the address in that reason', 'a second refused address', 'mail', ', ...address', ''],
  ['the search for a shipment', 'a booking whose response', 'shipping', 'await findShipment(orderId)', 'undefined'],
  ['the order of the fields in a digest', 'a booking whose response', 'order-state', ', filled.sort()', ''],
  [
    'the difference between no body and a refusal',
    'a booking whose response',
    'carrier',
    'created === undefined',
    '!created',
  ],
  ['the limit of lines', 'an order of 90 lines', 'shipping', 'lineItems.pageInfo.hasNextPage', 'false'],
  ['the limit of parts', 'an order with 20', 'shipping', 'fulfillmentOrders.pageInfo.hasNextPage', 'false'],
  ['the stored version', 'a read from before the payment', 'shipping', 'requireVersion(order, version);', ''],
  [
    'the fetch in each attempt to ship',
    'a read from before the payment',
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
    'waiting for a missing order in shipping',
    'version.stored',
    'shipping',
    'await requireOrder(orderId)',
    SKIP_MISSING,
  ],
  [
    'waiting for a missing order in parcel',
    'parcel.needs-review',
    'parcel',
    'await requireOrder(orderId)',
    SKIP_MISSING,
  ],
  [
    'waiting for a missing order in mail',
    'tracking.stored',
    'mail',
    'fetchAddress, ',
    '() => fetchAddress().catch(() => null), ',
  ],
  ['the cancellation', 'a cancelled order', 'order-state', 'cancelledAt || ', ''],
  ['the check for errors', 'a hidden address', 'shopify-client', 'result.errors?.length', 'false'],
  ['the check for userErrors', 'a hidden address', 'shopify-api', /throw .*refused the fulfillment.*/, 'return;'],
  ['the renewal of a refused token', 'a hidden address', 'shopify-client', 'token = undefined;', ''],
  ['the cutover', 'an order from before the cutover', 'order-state', / && Date.parse\(createdAt\).*;/, ';'],
  ['the exception for test orders', 'a test order', 'order-state', /test === \(.*?\) &&/, ''],
  ['oneRequest', 'a revoked mail key', 'mail', ', { oneRequest: true }', ''],
  ['the omission of the address', 'a redaction', 'shipping', 'id: shipment.id,', '...shipment,'],
  ['the removal of the tracking number', 'a redaction', 'privacy', "'tracking', ", ''],
  ["the removal of the address's digest", 'a redaction', 'privacy', "'facts', ", ''],
  ['the rest of a redacted item', 'a redaction', 'privacy', "'told'", "'told', 'parcel'"],
];

const PARCEL_RULES: Rules = [
  [
    'the commit before the wait for a tracking number',
    'a late tracking number',
    'shipping',
    'if (!shipment) return;',
    "$& if (!(await (await import('./carrier.ts')).fetchShipment(shipment.id)).tracking) throw new RetryLater(60, 'Wait.');",
  ],
  ['the wait for a tracking number', 'a late tracking number', 'parcel', '!shipment.tracking', 'false'],
  ['the report of a cancelled shipment', 'a shipment that is cancelled', 'parcel', 'shipment.isCancelled', 'false'],
  [
    "the shipment's address",
    'after a lost response, an address',
    'shipping',
    'shipment.recipient',
    'order.shippingAddress',
  ],
  [
    "the shipment's lines",
    'after a lost response, an item',
    'shipping',
    'shipment.lines',
    "(await import('./order-state.ts')).soldIn(order)",
  ],
  ['the cancellation since the booking', 'after a lost response, a cancel', 'shipping', ', cancelledAt: null', ''],
  ['the refund since the booking', 'after a lost response, a full', 'parcel', '!isUnwanted && ', ''],
  ['the single marking', 'staff who cancel', 'parcel', 'if (!tracking)', 'if (true)'],
  ['the comparison with the parcel', 'an order that staff fulfill', 'fulfillment', 'return false;', '{}'],
  ['the second read before a report', 'a read from before the routing', 'parcel', '60_000', '0'],
  ['the units under our number', 'a marking whose response', 'fulfillment', '...marked, ', ''],
  ['the report of a cancellation', 'the owner hears "cancelled', 'parcel', /\['isCancelled'.*/, ''],
  ['the report of a cancelled fulfillment', 'staff who cancel', 'parcel', /\['cancelledFulfillments'.*/, ''],
  ['the report of an address', 'the owner hears "address', 'parcel', /\['addressDigest'.*/, ''],
  ['the report of an addition', 'an item that is added weeks later', 'parcel', /\['unitsOrdered'.*/, ''],
  ['the report of a refund', 'the owner hears "refunded', 'parcel', /\['unitsRefunded'.*/, ''],
  ['one email for each change', 'the owner hears "address', 'parcel', '{ tracking, facts }', '{ tracking }'],
  [
    'the silence about other changes',
    'the marking, a tag',
    'order-state',
    'order.cancelledAt !== null',
    'order.updatedAt',
  ],
  ['the exception for returns', 'the marking, a tag', 'parcel', 'hours(72)', 'Infinity'],
  ['the three days before a return', 'the owner hears "refunded', 'parcel', 'hours(72)', 'hours(24)'],
  [
    'the stop before the version',
    'a cancellation stops',
    'parcel',
    'const isUnwanted',
    'requireVersion(order, version); $&',
  ],
  [
    'the silence after a stop',
    'the removal of every item',
    'parcel',
    'cancelShipment(parcel.id))) return;',
    'cancelShipment(parcel.id))) {}',
  ],
  ['the stop of an empty order', 'the removal of every item', 'parcel', ' || soldIn(order).length === 0', ''],
  ['the full refund', 'a full refund', 'order-state', "status === 'REFUNDED'", 'false'],
];

const CHECK_RULES: Rules = [
  ['the time in a version', 'a check finds a corrected', 'order-state', /\$\{order.updatedAt\}/, ''],
  ['the payment in a version', 'a check finds a change of the payment', 'order-state', / \$\{stateOf\(order\)\}/, ''],
  ['the quantity in a version', 'a check finds a change of the quantity', 'order-state', / \$\{order.current\w+\}/, ''],
  ["the event's time", 'a check that is redriven', 'catch-up', 'Date.parse(body.time)', 'Date.now()'],
  ['the schedule', 'the hourly check ships', 'webhooks', 'tick: catchUp', 'tick: async () => {}'],
  ['the pending version', 'an order that always fails', 'catch-up', ' || version === stored.pendingVersion', ''],
  ['the end of a pending version', 'the next check', 'orders', 'if (stored.pendingVersion)', 'if (false)'],
  ['opaque IDs', 'a longer check', 'shopify-api', "'gid://shopify/Order/'", '/\\D/g'],
];

it.each(
  Object.entries({ orders: ORDER_RULES, parcel: PARCEL_RULES, 'catch-up': CHECK_RULES }).flatMap(([file, rules]) =>
    rules.map(([rule, test, ...edit]) => ({ file, rule, test, edit })),
  ),
)('fails a test without $rule', { timeout: 120_000 }, async ({ file, test, edit }) => {
  expect(await runTests(file, `^${test}`, edit)).toMatch(new RegExp(`^not ok \\d+ - ${test}`, 'm'));
});

it('names the carrier only in carrier.ts', () => {
  const program = Object.entries(codeOfTemplate('shopify-orders')).filter(([path]) => path.startsWith('lambda/'));

  const knowing = program.filter(([, code]) => /CARRIER_URL|secret\('carrier'\)|\/shipments/.test(code));

  expect(knowing.map(([path]) => path)).toEqual(['lambda/carrier.ts']);
});

it('reports only a real change of an address of which the carrier takes two fields', { timeout: 120_000 }, async () => {
  const narrow: Edit = [
    'carrier',
    'Recipient => address;',
    'Recipient => ({ street: address.address1, zip: address.zip });',
  ];

  expect(await runTests('orders', '^a booking whose response', narrow)).toMatch(/# pass 2\n# fail 0/);
  expect(await runTests('parcel', '^after a lost response, an address', narrow)).toMatch(/# pass 1\n# fail 0/);
});

it('subscribes in its README to the topics that it handles, in the version that it queries', () => {
  const files = codeOfTemplate('shopify-orders');
  const { code } =
    blocksOf('examples/shopify-orders/README.md').find(({ language }) => language === 'toml') ?? expect.fail();
  const topicsIn = (text = '') => text.match(/(?<=['"])\w+\/\w+(?=['"])/g);

  expect(topicsIn(code)).toEqual(topicsIn(files['lambda/webhooks.ts']));
  expect(files['lambda/shopify-client.ts']).toContain(`API_VERSION = '${/api_version = "(.*)"/.exec(code)?.[1]}'`);
});

it("gives a shop's rule only the fields that the query names", { timeout: 120_000 }, async () => {
  const reads: Edit = ['own-rule', "tags.includes('hold')", "order.note === 'wait'"];
  const queries: Edit = ['own-rule', "'tags ", "'note tags "];
  const addTest: Edit = [
    '../test/orders.test',
    /$/,
    "test('a note', async () => { shop.place('1', { mug: 2 }, { note: 'wait' }); await webhook(); assert.deepEqual(result(), NOTHING); });",
  ];

  expect(await runTests('orders', '^a note$', reads, addTest)).toMatch(/# pass 0\n# fail 1/);
  expect(await runTests('orders', '^a note$', reads, queries, addTest)).toMatch(/# pass 1\n# fail 0/);
});

it("holds an order over 500 until it is approved, with the README's rule", { timeout: 120_000 }, async () => {
  const [rule, test] = ['reasonToHold', 'test('].map(
    (text) =>
      blocksOf('examples/shopify-orders/README.md').find(({ code }) => code.includes(text))?.code ?? expect.fail(),
  );
  const addRule: Edit = ['own-rule', /export function reasonToHold.*/s, rule ?? ''];
  const addTest: Edit = ['../test/orders.test', /$/, test ?? ''];

  expect(await runTests('orders', '^an order over 500|^the tag', addRule, addTest)).toMatch(/# pass 2\n# fail 0/);
  expect(await runTests('orders', '^an order over 500', addTest)).toMatch(/# pass 0\n# fail 1/);
});

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createGet, createPost } from '../../../../lambda/adapters/http/request.ts';
import { defineSources, type SourceDefinition } from '../../../../lambda/authoring/define-sources.ts';
import { hours, plus, seconds } from '../../../../lambda/core/time.ts';
import { createReconcileFunction } from '../../../../lambda/entry/reconcile-function.ts';
import { createReconcileTelemetry } from '../../../../lambda/extensions/reconcile/adapters/reconcile-telemetry.ts';
import { keep } from '../../../../lambda/keep/keep.ts';
import { createParkedStore } from '../../../../lambda/keep/parked-store.ts';
import { github, stripe } from '../../../../lambda/oncehook.ts';
import { readMessages } from '../../../../lambda/work/read-messages.ts';
import { CONFIG } from '../../../support/config.ts';
import { APP_KEY, isAppJwt, revealsKey } from '../../../support/github-app.ts';
import { createMemoryBodies } from '../../../support/memory-bodies.ts';
import {
  API_KEY,
  type ProviderApiServer,
  type ProviderEvent,
  startProviderApi,
} from '../../../support/provider-api.ts';
import { createReceiver, DEAD_LETTERS } from '../../../support/receiver.ts';
import { collectWrittenLines } from '../../../support/written-lines.ts';

const HANDLED = 'invoice.paid';
/** One second, in hours. */
const SECOND = 1 / 3600;

const SECRET = 'a signing secret of some length';

let api: ProviderApiServer;
beforeEach(async () => {
  api = await startProviderApi('stripe', `${CONFIG.webhooksUrl}/stripe`);
});
afterEach(() => api.close());

/** Sets up a fake Stripe API, an in-memory receiver, and a reconcile function with a six-hour schedule. */
async function aComparedSource(
  options: Partial<SourceDefinition<Record<string, unknown>>> = {},
  keys: unknown = { 'reconcile:stripe': [API_KEY] },
) {
  const sources = defineSources({
    stripe: {
      provider: stripe(),
      on: { [HANDLED]: async () => {} },
      reconcileEvery: hours(6),
      reconcileApiUrl: api.url,
      ...options,
    },
  });
  const receiver = await createReceiver(sources, { stripe: [SECRET] });
  const { clock, stage, queues } = receiver;
  const { objects } = createMemoryBodies();
  const depth = () => String(queues.messages(DEAD_LETTERS).length);
  const reconcile = createReconcileFunction(CONFIG, {
    sources,
    clock,
    telemetry: createReconcileTelemetry(CONFIG.metricNamespace),
    get: createGet(seconds(10)),
    post: createPost(seconds(10)),
    dynamodb: stage.client,
    objects,
    sqs: { send: (async () => ({ Attributes: { ApproximateNumberOfMessages: depth() } })) as never },
    secrets: { send: (async () => ({ SecretString: JSON.stringify(keys) })) as never },
  });
  const deliver = async ({ id, type }: ProviderEvent): Promise<void> => {
    await receiver.sendSigned('stripe', { body: JSON.stringify({ id, type, livemode: false }) });
    await receiver.workAll();
  };
  const interruption = new AbortController();
  return {
    ...receiver,
    interruption,
    objects,
    deliver,
    /** Adds an event from `hoursAgo` hours ago to the fake API's event list. */
    remember: (id: string, hoursAgo: number, type = HANDLED): ProviderEvent => {
      const event = { id, type, at: plus(clock.now(), -hours(hoursAgo)), isAcknowledged: false };
      api.events.push(event);
      return event;
    },
    run: (name = 'stripe') => reconcile(name, { endsAt: plus(clock.now(), 900_000), signal: interruption.signal }),
  };
}

describe('a scheduled reconciliation', () => {
  const written = collectWrittenLines();
  const lines = () => written.map((line) => JSON.parse(line));

  it('logs a missing event in one line, and reports nothing missing after it is resent', async () => {
    const { remember, deliver, run } = await aComparedSource();
    await deliver(remember('evt_1', 2));
    const lost = remember('evt_2', 3);

    await run();
    await deliver(lost);
    await run();

    expect(lines().filter(({ message }) => message === 'reconciled')).toMatchObject([
      { level: 'ERROR', source: 'stripe', sent: 2, applied: 1, missing: 1, missingEvents: 'evt_2', Missing: 1 },
      { level: 'INFO', source: 'stripe', sent: 2, applied: 2, Missing: 0 },
    ]);
  });

  it.each([
    ['rejected', { body: { livemode: true } }, { refused: 1 }],
    ['unconfirmed', { isAcknowledged: true }, { unconfirmed: 1 }],
  ])('reports a problem for an event that is %s', async (_status, event, counts) => {
    const { run, clock } = await aComparedSource();
    api.events.push({ id: 'evt_1', type: HANDLED, at: plus(clock.now(), -hours(2)), ...event });

    await run();

    expect(lines()).toMatchObject([{ level: 'ERROR', ...counts, Missing: 0, ReconcileProblems: 1 }]);
  });

  it('reports an acknowledged event from before parkBefore, if no history shows who received it', async () => {
    const { run, remember, clock } = await aComparedSource({ parkBefore: '2099-01-01T00:00:00Z' });
    api.events.push({ id: 'evt_1', type: HANDLED, at: plus(clock.now(), -hours(2)), isAcknowledged: true });
    remember('evt_2', 3);

    await run();

    expect(lines()).toMatchObject([{ sent: 2, missingEvents: 'evt_2', Missing: 1, ReconcileProblems: 1 }]);
  });

  it('reports a problem when the endpoint is not subscribed to a handled type', async () => {
    const { run } = await aComparedSource();
    const data = [{ id: 'we_1', url: api.webhookUrl, created: 0, enabled_events: ['charge.refunded'] }];
    api.interfere = ({ path }) => (path === '/v1/webhook_endpoints' ? { status: 200, body: { data } } : undefined);

    await run();

    expect(lines()).toMatchObject([{ level: 'ERROR', ReconcileProblems: 1, gaps: expect.stringContaining(HANDLED) }]);
  });

  it('checks 24 hours of events, ending an hour ago', async () => {
    const { remember, run } = await aComparedSource();
    for (const [id, ago] of [
      ['late', 1],
      ['last', 1 + SECOND],
      ['first', 25],
      ['old', 25 + SECOND],
    ] as const)
      remember(id, ago);

    await run();

    expect(lines()).toMatchObject([{ sent: 2, missingEvents: 'last first' }]);
  });

  it('checks twice the interval between runs if that is more than a day', async () => {
    const { remember, run } = await aComparedSource({ reconcileEvery: hours(24) });
    for (const [id, ago] of [
      ['first', 49],
      ['old', 49 + SECOND],
    ] as const)
      remember(id, ago);

    await run();

    expect(lines()).toMatchObject([{ sent: 1, missingEvents: 'first' }]);
  });

  it('does not report an unhandled event as missing if it was ignored or parked', async () => {
    const ignoring = await aComparedSource();
    await ignoring.deliver(ignoring.remember('evt_1', 2, 'customer.updated'));
    await ignoring.run();
    const keeping = await aComparedSource({ unhandled: 'park' });
    await keeping.deliver({ id: 'evt_1', type: 'customer.updated', at: keeping.clock.now() });
    await keeping.run();

    expect(lines()).toMatchObject([
      { ignored: 1, Missing: 0 },
      { parked: 1, Missing: 0 },
    ]);
  });

  it('counts an event of a removed key as parked, and as missing if it never arrived', async () => {
    const { remember, deliver, run, stage, makeReady, queues } = await aComparedSource();
    await stage.put('inbox', { id: 'rate:#keys', ruleKeys: new Set(['stripe#customer.updated']) });
    await makeReady();
    const event = remember('evt_1', 2, 'customer.updated');

    await run();
    await deliver(event);
    await run();

    expect(lines()).toMatchObject([{ Missing: 1 }, { parked: 1, Missing: 0 }]);
    expect(queues.messages(DEAD_LETTERS)).toHaveLength(1);
  });

  it("reports an unhandled event as missing under unhandled: 'park' if the DLQ is empty", async () => {
    const { remember, run } = await aComparedSource({ unhandled: 'park' });
    remember('evt_1', 2, 'customer.updated');

    await run();

    expect(lines()).toMatchObject([{ missing: 1, Missing: 1 }]);
  });

  it('finds an unhandled event that the keeper has stored, and still reports another as missing', async () => {
    const { remember, deliver, run, objects, queues, clock } = await aComparedSource({ unhandled: 'park' });
    await deliver(remember('evt_1', 2, 'customer.updated'));
    remember('evt_2', 2, 'customer.updated');
    const record = queues.receive(DEAD_LETTERS, 1000) ?? expect.fail();
    const deps = { ...CONFIG, store: createParkedStore(objects, CONFIG.parkedBucket), clock, log: Object({}) };
    await keep(deps, 'events', readMessages({ Records: [record] }));
    queues.delete(DEAD_LETTERS, record.messageId);

    await run();

    expect(lines()).toMatchObject([{ parked: 1, Missing: 1 }]);
  });

  it('queries the GitHub webhook that reconcileEndpoint names', async () => {
    const hub = await startProviderApi('github', '');
    const { run } = await aComparedSource({
      provider: github(),
      reconcileApiUrl: hub.url,
      reconcileEndpoint: 'repos/octo/shop/hooks/42',
    });

    await run();
    await hub.close();

    expect(hub.requests).toEqual(['GET /repos/octo/shop/hooks/42', 'GET /repos/octo/shop/hooks/42/deliveries']);
  });

  it("signs its requests with a GitHub App's key, and does not log the key", async () => {
    const hub = await startProviderApi('github', '');
    const { run, clock } = await aComparedSource(
      { provider: github(), on: { push: async () => {} }, reconcileApiUrl: hub.url, reconcileEndpoint: 'app/hook' },
      { 'reconcile:stripe': [APP_KEY] },
    );
    hub.accepts = (authorization) => isAppJwt(authorization, clock.now());

    await run().finally(hub.close);

    expect(hub.requests).toEqual(['GET /app', 'GET /app/hook/deliveries']);
    expect(revealsKey(written)).toBe(false);
  });

  it('reads the key record, and then the inbox in batches of 100, and logs at most ten missing IDs', async () => {
    const { remember, run, stage } = await aComparedSource();
    for (let n = 0; n < 101; n += 1) remember(`evt_${n}`, 2);
    const before = stage.calls.length;

    await run();

    expect(stage.calls.slice(before).map(({ name }) => name)).toEqual(Array(3).fill('BatchGetItemCommand'));
    expect(lines()[0].missingEvents.split(' ')).toHaveLength(10);
  });
});

describe('a scheduled reconciliation fails', () => {
  const written = collectWrittenLines();

  it.each([
    [
      'a 429 with a long Retry-After',
      { status: 429, headers: { 'retry-after': '900' }, body: '' },
      'Try again in 900 s',
    ],
    ['a truncated page', { status: 200, body: '{"data":[{"id":"evt_1","ty' }, 'incomplete response'],
    ['a 403', { status: 403, body: { error: API_KEY } }, 'lacks a permission'],
  ])('with a one-line error after %s, and the next run succeeds', async (_what, response, message) => {
    const { remember, run } = await aComparedSource();
    remember('evt_1', 2);
    api.interfere = () => response;

    const failed = await run().catch((error: Error) => error);
    api.interfere = () => undefined;
    await run();

    expect(failed).toMatchObject({
      name: 'UserError',
      message: expect.stringContaining('stripe was not reconciled: '),
    });
    expect(String(failed)).toContain(message);
    expect(String(failed)).not.toMatch(/rk_test|\n/);
    expect(written).toEqual([expect.stringContaining('"Missing":1')]);
    expect(written.join()).not.toContain('rk_test');
  });

  it('without an API key', async () => {
    const { run } = await aComparedSource({}, { stripe: [API_KEY] });

    await expect(run()).rejects.toThrow('it has no API key: oncehook secret set reconcile:stripe');
  });

  it("without a matching endpoint, and does not log other endpoints' URLs, which may contain keys", async () => {
    const { run } = await aComparedSource();
    api.webhookUrl = 'https://crm.example/stripe?token=hunter2';

    const failed = await run().catch((error: Error) => error);

    expect(String(failed)).toMatch(/Stripe has no endpoint with the URL .*\/stripe\. Set --endpoint.*: we_1$/);
  });

  it('when it times out, and does not report a partial result', async () => {
    const { remember, run, interruption } = await aComparedSource();
    remember('evt_1', 2);
    interruption.abort();

    await expect(run()).rejects.toThrow('The function timed out');
    expect(written).toEqual([]);
  });
});

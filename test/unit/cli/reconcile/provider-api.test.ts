import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { seconds } from '../../../../lambda/core/time.ts';
import { API_KEY } from '../../../support/provider-api.ts';
import { type AProvider, aProvider } from './a-provider.ts';

let scene: AProvider;
afterEach(() => scene.api.close());

describe.each(['stripe', 'github', 'paypal'] as const)('reconcile with the event list of %s', (name) => {
  beforeEach(async () => {
    scene = await aProvider(name);
  });

  /** Creates 250 events, more than two pages. Five of them were never acknowledged and never arrived. */
  async function sendMany(): Promise<void> {
    scene.remember(...Array.from({ length: 250 }, (_, n) => ({ isAcknowledged: n % 50 !== 7 })));
    const came = scene.api.events.filter(({ isAcknowledged }) => isAcknowledged !== false).map(({ id }) => id);
    await scene.apply('evt_1', ...came.slice(1));
  }

  const line = `${name}, last 24 h: 250 sent, 245 applied, 5 missing`;
  const isList = (path: string) => /\/(events|deliveries|webhooks-events)$/.test(path);

  it('reads every page', async () => {
    await sendMany();
    const { code, printed, noted } = await scene.reconcile();

    expect([code, printed[0]]).toEqual([2, line]);
    expect(printed.slice(2).map((told) => /evt_\d+/.exec(told)?.[0])).toEqual([
      'evt_8',
      'evt_58',
      'evt_108',
      'evt_158',
      'evt_208',
    ]);
    expect(noted.join()).not.toContain('rk_test');
  });

  it('waits for Retry-After on a 429 response', async () => {
    await sendMany();
    let asked = 0;
    scene.api.interfere = ({ path }) => {
      if (!isList(path)) return undefined;
      asked += 1;
      return asked === 2 ? { status: 429, headers: { 'retry-after': '17' }, body: '' } : undefined;
    };

    const { printed } = await scene.reconcile();

    expect(printed[0]).toBe(line);
    expect(scene.clock.waits).toEqual([seconds(17)]);
  });

  it('requests a page again if its response was truncated', async () => {
    await sendMany();
    let asked = 0;
    scene.api.interfere = ({ path }) => {
      if (!isList(path)) return undefined;
      asked += 1;
      return asked === 1 ? { status: 200, body: '{"data":[{"id":"evt_1","ty' } : undefined;
    };

    const { printed } = await scene.reconcile();

    expect(printed[0]).toBe(line);
  });

  it.each([
    ['repeatedly truncated pages', { status: 200, body: '[{"id":' }, 'API is unavailable: incomplete response'],
    ['repeated 503 responses', { status: 503, body: '' }, 'API is unavailable: HTTP 503'],
    ['a Retry-After of 15 minutes', { status: 429, headers: { 'retry-after': '900' }, body: '' }, 'Try again in 900 s'],
    ['a key with too few permissions', { status: 403, body: {} }, 'lacks a permission'],
    ['a 404 response', { status: 404, body: {} }, 'returned 404'],
    ['an unexpected response body', { status: 200, body: '{"object":"teapot"}' }, 'Unexpected response'],
  ])('prints no report and a one-line error for %s', async (_what, answer, said) => {
    scene.api.interfere = ({ path }) => (isList(path) ? answer : undefined);

    const { code, printed, noted } = await scene.reconcile();

    expect([code, printed]).toEqual([1, []]);
    expect(noted.filter((note) => note.startsWith('oncehook: '))).toEqual([expect.stringContaining(said)]);
    expect(noted.join()).not.toContain('rk_test');
  });
});

describe("reconcile's provider requests", () => {
  const KEY = { apiKey: () => undefined };

  it('use the API key from standard input if the environment has none', async () => {
    scene = await aProvider('stripe');

    const { code, printed } = await scene.reconcile([], { ...KEY, stdin: `${API_KEY}\n` });

    expect([code, printed[0]]).toEqual([0, 'stripe, last 24 h: 0 sent, 0 applied, 0 missing']);
  });

  it('use an API key typed at a hidden prompt', async () => {
    scene = await aProvider('stripe');

    const { code, asked } = await scene.reconcile([], { ...KEY, typed: API_KEY });

    expect([code, asked]).toEqual([0, ['Stripe API key (not shown): ']]);
  });

  it.each([
    ['empty', '', 'No API key'],
    ['wrong', 'rk_test_another', 'Stripe rejected the API key (401)'],
    ['not ASCII', 'rk_test_…', 'non-ASCII characters'],
  ])('fail with a one-line error for a key that is %s', async (_what, stdin, said) => {
    scene = await aProvider('stripe');

    const { code, noted } = await scene.reconcile([], { ...KEY, stdin });

    expect(code).toBe(1);
    expect(noted.at(-1)).toContain(said);
    expect(noted.join()).not.toContain('rk_test');
  });

  it('parse responses with long runs of digits in strings and fractions', async () => {
    scene = await aProvider('stripe');
    scene.remember({ body: { note: 'a "name" 12345678901234567890, \\', rate: 0.1234567890123456, large: 1e21 } });

    const { printed } = await scene.reconcile();

    expect(printed[0]).toBe('stripe, last 24 h: 1 sent, 0 applied, 1 missing');
  });

  it('name the permission that a Stripe key lacks', async () => {
    scene = await aProvider('stripe');
    const message = "The provided key 'rk_test_***abc' does not have the required permissions ('webhook_read')";
    scene.api.interfere = () => ({ status: 403, body: { error: { message } } });

    const { noted } = await scene.reconcile();

    expect(noted.at(-1)).toContain('webhook_read. It needs Read on Events');
    // Stripe may list only the events of resources that the key can read, and an empty list would look like success.
    expect(noted.at(-1)).toMatch(/resource.*Invoices/);
    expect(noted.at(-1)).not.toContain('rk_test');
  });

  it("wait until GitHub's rate limit resets", async () => {
    scene = await aProvider('github');
    const reset = String(scene.clock.now() / 1000 + 90);
    scene.api.interfere = (_request, nth) =>
      nth === 1
        ? { status: 403, headers: { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': reset }, body: '' }
        : undefined;

    const { code } = await scene.reconcile();

    expect([code, scene.clock.waits]).toEqual([0, [seconds(90)]]);
  });

  it("fail and list every endpoint if none has the source's URL", async () => {
    scene = await aProvider('stripe');
    const endpoints = Array.from({ length: 30 }, (_, n) => ({
      id: `we_${n}`,
      url: `https://${n}.example.test`,
      created: 0,
    }));
    scene.api.interfere = () => ({
      status: 200,
      body: { data: endpoints.map((each) => ({ ...each, enabled_events: [] })) },
    });

    const { code, noted } = await scene.reconcile();

    expect(code).toBe(1);
    expect(noted.at(-1)).toContain('has no endpoint with the URL https://api.example.test/webhooks/stripe');
    for (const { id, url } of endpoints) expect(noted.at(-1)).toContain(`${id} for ${url}`);
  });
});

describe('reconcile', () => {
  beforeEach(async () => {
    scene = await aProvider('github');
  });

  it.each([
    ['a provider without an event list API', ['bazaar'], 'does not support standard-webhooks'],
    ['a provider that may not resend', ['bazaar'], 'docs/operations/reconcile.md#providers-that-cannot-resend'],
    ['a period beyond the retention of the provider', ['github', '--last', '4d'], 'Use --last 3d'],
    ['a GitHub source without an endpoint', ['github'], 'reconcileEndpoint, to repos/OWNER/REPOSITORY/hooks/ID'],
    ['an API URL without HTTPS', ['stripe', '--api-url', 'http://api.example.test'], 'must start with https://'],
  ])('fails before asking for a key for %s', async (_what, args, said) => {
    const operator = scene.operate({ typed: API_KEY });

    const code = await operator.run('reconcile', ...args);

    expect([code, operator.asked]).toEqual([1, []]);
    expect(operator.noted.at(-1)).toContain(said);
  });

  it("rejects a GitHub source with an id function, because GitHub's list has no bodies", async () => {
    const { noted } = await scene.reconcile([], {}, 'shop');

    expect(noted.at(-1)).toContain('has an id function');
  });
});

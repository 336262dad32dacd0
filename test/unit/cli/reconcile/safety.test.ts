import { afterEach, describe, expect, it } from 'vitest';
import type { SourceDefinition } from '../../../../lambda/authoring/define-sources.ts';
import { seconds, toIso } from '../../../../lambda/core/time.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import type { ApiName } from '../../../support/provider-api.ts';
import { type AProvider, ago, aProvider } from './a-provider.ts';

let scene: AProvider;
let resent: string[];
afterEach(() => scene.api.close());

async function start(name: ApiName): Promise<void> {
  scene = await aProvider(name);
  resent = [];
  scene.api.onResend = async ({ id }) => void resent.push(id);
}

const RESEND = ['--resend', '--yes'];
const nothing = async (): Promise<void> => {};

const withSource = (options: Partial<SourceDefinition<Record<string, unknown>>>) => ({
  loadSources: async () =>
    defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': nothing }, ...options } }),
});

/** Replaces Stripe's endpoints. Returns the bodies of the resend requests. */
function listEndpoints(...endpoints: readonly object[]): readonly string[] {
  const defaults = { url: scene.api.webhookUrl, created: 0, enabled_events: ['*'], application: null };
  const data = endpoints.map((endpoint, n) => ({ id: `we_${n + 1}`, ...defaults, ...endpoint }));
  const posted: string[] = [];
  scene.api.interfere = ({ method, path, body }) => {
    if (method === 'POST') posted.push(body);
    return path === '/v1/webhook_endpoints' ? { status: 200, body: { data } } : undefined;
  };
  return posted;
}

describe('an event that may already have been applied', () => {
  it.each(['stripe', 'github', 'paypal'] as const)(
    'is resent only with --include-unconfirmed if %s got a success response, as after an endpoint migration',
    async (name) => {
      await start(name);
      scene.remember({ isAcknowledged: true }, { isAcknowledged: true, at: ago(2) });
      await scene.apply('evt_1');

      const { code, printed } = await scene.reconcile(RESEND);
      expect([code, resent]).toEqual([2, []]);
      expect(printed[0]).toContain('1 applied, 1 unconfirmed, 0 missing');

      await scene.reconcile([...RESEND, '--include-unconfirmed']);
      expect(resent).toEqual(['evt_2']);
    },
  );

  it('is not resent when it predates the stack', async () => {
    await start('stripe');
    scene.remember({ at: ago(1) }, { at: ago(3) });

    await scene.reconcile(RESEND, { openDeployment: async () => ({ ...scene.deployment, createdAt: ago(2) }) });

    expect(resent).toEqual(['evt_1']);
  });

  it('is not resent when its record may have expired under a shorter window', async () => {
    await start('stripe');
    scene.remember({ at: ago(9 * 24) }, { at: ago(10 * 24) }, { at: ago(16 * 24) }, { at: ago(17 * 24) });
    await scene.apply('evt_2', 'evt_4');
    const awaitingTtl = (await scene.stage.items('inbox')).find(({ eventId }) => eventId === 'evt_4');
    await scene.stage.put('inbox', { ...awaitingTtl, expiresAt: ago(1) / 1000 });

    await scene.reconcile([...RESEND, '--last', '19d']);

    expect(resent).toEqual(['evt_1']);
  });

  it.each([
    ['14', [{}], []],
    ['forever', [{}, { isAcknowledged: true }], []],
    ['forever', [{}], ['evt_1']],
  ])(
    "is resent only if no earlier event can have had the same custom ID (dedup window: %s, provider's events: %j)",
    async (days, events, expected) => {
      await start('stripe');
      scene.inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: days });
      scene.remember(...events);

      await scene.reconcile(RESEND, withSource({ id: () => 'order-1' }));

      expect(resent).toEqual(expected);
    },
  );

  it("is not resent if Stripe's pending delivery may be to another endpoint", async () => {
    await start('stripe');
    listEndpoints({}, { url: 'https://crm.example.test' });
    scene.remember({ body: { pending_webhooks: 1 } }, { body: { pending_webhooks: 2 } });

    await scene.reconcile(RESEND);

    expect(resent).toEqual(['evt_2']);
  });

  it('is not resent when a GitHub redelivery on an earlier page succeeded', async () => {
    await start('github');
    scene.remember({});
    const body = [
      { id: 7, guid: 'evt_1', event: 'push', redelivery: true, status_code: 200, delivered_at: toIso(ago(0)) },
    ];
    const headers = { link: `<${scene.api.url}/?cursor=v10>; rel="next"` };
    scene.api.interfere = ({ path, query }) =>
      path.endsWith('/deliveries') && !query.has('cursor') ? { status: 200, headers, body } : undefined;

    const { printed } = await scene.reconcile(RESEND);

    expect([printed[0], resent]).toEqual([expect.stringContaining('1 unconfirmed'), []]);
  });
});

it('event history separates ignored, discarded and parked events from missing ones', async () => {
  await start('stripe');
  const states = ['ignored', 'discarded', 'parked', 'finished'];
  scene.remember(...states.map((id) => ({ id })), { id: 'lost' });
  const records = new Map(states.map((state) => [`stripe#${state}`, { state }]));
  scene.deployment.history = async () => ({ readMany: async () => records }) as never;

  const { printed, noted } = await scene.reconcile(RESEND);

  expect(printed[0]).toContain('1 parked, 1 ignored, 1 discarded, 1 unconfirmed, 1 missing');
  expect(printed.at(-1)).toMatch(/^ignored .*: no handler when received$/);
  expect([resent, noted.join()]).toEqual([['lost'], expect.stringContaining('events backfill')]);
});

it('an event that history recorded before its claim is missing, until the inbox may have forgotten it', async () => {
  await start('stripe');
  scene.remember({ id: 'unclaimed' }, { id: 'old' });
  const records = new Map([
    ['stripe#unclaimed', { state: 'accepted', earlyUntil: ago(-1) }],
    ['stripe#old', { state: 'accepted', earlyUntil: ago(1) }],
  ]);
  scene.deployment.history = async () => ({ readMany: async () => records }) as never;

  const { printed } = await scene.reconcile(RESEND);

  expect([printed[0], resent]).toEqual([expect.stringContaining('1 unconfirmed, 1 missing'), ['unclaimed']]);
});

describe("reconcile's coverage", () => {
  it('includes a disabled endpoint with the same URL, and its events are resent to the endpoint that replaced it', async () => {
    await start('stripe');
    const posted = listEndpoints({ created: ago(1) / 1000 }, { status: 'disabled' });
    scene.remember({ at: ago(2) });

    const { code, printed } = await scene.reconcile(RESEND);

    expect([code, posted]).toEqual([2, ['webhook_endpoint=we_1']]);
    expect(printed[1]).toContain('we_1, we_2');
  });

  it('includes events from before the endpoint was created, because an earlier endpoint may have been deleted', async () => {
    await start('stripe');
    listEndpoints({ created: ago(1) / 1000 });
    scene.remember({ at: ago(2) });

    const { code, printed } = await scene.reconcile();

    expect([code, printed[0]]).toEqual([2, expect.stringContaining('1 unconfirmed')]);
  });

  it("combines the subscribed event types of all endpoints that have the source's URL", async () => {
    await start('stripe');
    const posted = listEndpoints(
      { enabled_events: ['charge.refunded'] },
      { enabled_events: ['invoice.paid'], url: `${scene.api.webhookUrl}?version=2` },
    );
    scene.remember({});

    await scene.reconcile(RESEND);

    expect(posted).toEqual(['webhook_endpoint=we_2']);
  });

  it.each([
    ['a Connect endpoint beside the account endpoint', [{ application: 'ca_1' }, {}], {}, 2, 'Connect'],
    ['only a Connect endpoint', [{ application: 'ca_1' }], {}, 1, 'Connect'],
    ['a test key for a live source', [{ livemode: false }], { provider: stripe({ mode: 'live' }) }, 1, 'test mode'],
    ['a test key for both modes', [{ livemode: false }], { provider: stripe({ mode: 'both' }) }, 2, 'test mode'],
    ['a live key for a test source', [{ livemode: true }], {}, 1, 'live mode'],
    ['a disabled endpoint', [{ status: 'disabled' }], {}, 2, 'disabled'],
    ['a missing subscription', [{ enabled_events: ['charge.refunded'] }], {}, 2, 'invoice.paid'],
    ['a handler of thin events', [{}], { on: { 'v1.invoice.paid': nothing } }, 2, 'v1.invoice.paid'],
  ])('is incomplete with %s', async (_what, endpoints, source, expected, cause) => {
    await start('stripe');
    listEndpoints(...endpoints);

    const { code, printed, noted } = await scene.reconcile([], withSource(source));

    expect(code).toBe(expected);
    expect((code === 1 ? noted : printed).at(-1)).toContain(cause);
  });

  it('is complete when a subscription matches a wildcard key', async () => {
    await start('stripe');
    listEndpoints({ enabled_events: ['invoice.paid'] });

    const { code } = await scene.reconcile([], withSource({ on: { 'invoice.*': nothing, '*': nothing } }));

    expect(code).toBe(0);
  });

  it.each([
    [{ active: false, events: ['push'] }, 2],
    [{ active: true, events: ['issues'] }, 2],
    [{ active: true, events: ['push'] }, 0],
  ])('is complete only if the GitHub webhook is active and subscribed to the handled types: %j', async (body, code) => {
    await start('github');
    scene.api.interfere = ({ path }) => (path.endsWith('/hooks/42') ? { status: 200, body } : undefined);

    expect((await scene.reconcile()).code).toBe(code);
  });

  it("limits the reported period to the provider's retention", async () => {
    await start('github');

    const { printed } = await scene.reconcile(['--last', '3d', '--json']);

    expect(JSON.parse(printed.at(-1) ?? '').from).toBe(toIso(ago(72)));
  });

  it('is complete with an id function once the disabled endpoint of an earlier API version is deleted', async () => {
    await start('stripe');
    const current = { api_version: '2025-04-30.basil' };
    const reconcile = () => scene.reconcile([], withSource({ id: ({ id }) => id }));
    scene.remember({ body: current });
    await scene.apply('evt_1');
    listEndpoints(current, { api_version: '2020-08-27', status: 'disabled' });
    expect((await reconcile()).noted.at(-1)).toContain('delete that disabled endpoint');

    listEndpoints(current);

    expect((await reconcile()).code).toBe(0);
  });

  it('cannot be determined, and reconcile fails, if an id function would get a body of a different Stripe API version', async () => {
    await start('stripe');
    listEndpoints({ api_version: '2025-04-30.basil' });
    scene.remember({ body: { api_version: '2020-08-27' } });

    const custom = await scene.reconcile([], withSource({ id: ({ id }) => id }));
    const usual = await scene.reconcile();

    expect([custom.code, usual.code]).toEqual([1, 2]);
    expect(custom.noted.at(-1)).toMatch(/2020-08-27.*2025-04-30.basil/);
  });
});

describe('reconcile --resend', () => {
  it('resends from oldest to newest, including events from the same second', async () => {
    await start('stripe');
    scene.remember({ id: 'canceled', at: ago(1) }, { id: 'active', at: ago(2) }, { id: 'trialing', at: ago(2) });

    await scene.reconcile(RESEND);

    expect(resent).toEqual(['trialing', 'active', 'canceled']);
  });

  it('reports a rejected event, continues, and waits one second between GitHub requests', async () => {
    await start('github');
    scene.remember({}, {}, {});
    scene.api.interfere = ({ path }) => (path.endsWith('994/attempts') ? { status: 422, body: {} } : undefined);

    const { code, noted } = await scene.reconcile(RESEND);

    expect([code, resent]).toEqual([2, ['evt_3', 'evt_1']]);
    expect(noted).toContainEqual(expect.stringMatching(/^evt_2: .*422/));
    expect(scene.clock.waits).toEqual([seconds(1), seconds(1)]);
  });

  it('is not prevented by an unrelated message in the events queue', async () => {
    await start('stripe');
    scene.remember({}, {}, { isAcknowledged: true }, { isAcknowledged: true });
    scene.queues.events.put('unrelated');

    const { printed } = await scene.reconcile(RESEND, withSource({ process: 'queued' }));

    expect(resent).toEqual(['evt_2', 'evt_1']);
    expect(printed[0]).toContain('2 unconfirmed, 2 missing');
  });
});

describe("a request to GitHub's API", () => {
  it('is retried a minute after a secondary rate limit', async () => {
    await start('github');
    const body = { message: 'You have exceeded a secondary rate limit.' };
    scene.api.interfere = (_request, nth) => (nth === 1 ? { status: 403, body } : undefined);

    const { code } = await scene.reconcile();

    expect([code, scene.clock.waits]).toEqual([0, [seconds(60)]]);
  });

  it('follows a redirect to a renamed repository', async () => {
    await start('github');
    scene.remember({});
    scene.api.interfere = ({ method, path }) =>
      path.includes('/old/')
        ? { status: method === 'GET' ? 301 : 307, headers: { location: path.replace('/old/', '/shop/') }, body: {} }
        : undefined;

    await scene.reconcile([...RESEND, '--endpoint', 'repos/octo/old/hooks/42']);

    expect(resent).toEqual(['evt_1']);
  });

  it('does not follow a redirect to another origin', async () => {
    await start('github');
    const other = await aProvider('github');
    scene.api.interfere = () => ({ status: 301, headers: { location: other.api.url }, body: {} });

    const { code, noted } = await scene.reconcile();
    await other.api.close();

    expect([code, other.api.requests]).toEqual([1, []]);
    expect(noted.at(-1)).toContain('redirected');
  });
});

import { describe, expect, it, onTestFinished } from 'vitest';
import { createGet, createPost } from '../../../../lambda/adapters/http/request.ts';
import { decodeSource, encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { hours, plus, seconds } from '../../../../lambda/core/time.ts';
import {
  defineSources,
  forward,
  github,
  hmac,
  paypal,
  type Sources,
  shopify,
  stripe,
} from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { aTenantLedger } from '../../../support/history/a-tenant-ledger.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { API_KEY } from '../../../support/provider-api.ts';
import { ago, aProvider } from '../reconcile/a-provider.ts';

type Scene = Awaited<ReturnType<typeof anOperatorOfADeployment>>;

const on = { push: async () => {} };
const findTenant = () => undefined;
const id = (): string => 'a';

async function doctor(scene: Pick<Scene, 'operate'>, pattern = /^(warn|fail)/) {
  const operator = scene.operate();
  const code = await operator.run('doctor', '--no-probes');
  return { code, lines: operator.printed.filter((line) => pattern.test(line)) };
}

/** The arguments of the command that ends a line, without the stack, which the test's operator adds. */
const commandIn = (line = ''): string[] => /npx oncehook (.*) --stack Oncehook-test$/.exec(line)?.[1]?.split(' ') ?? [];

function deploy({ deployment }: Pick<Scene, 'deployment'>, sources: Sources): void {
  Object.assign(deployment, {
    sourceNames: [...sources.keys()],
    sourcesWithTenants: [...sources.values()].flatMap((each) => (each.findTenant === undefined ? [] : each.name)),
    sources: async () => new Map([...sources].map(([name, each]) => [name, decodeSource(encodeSource(each))])),
  });
}

describe('doctor, after a wrong secret was corrected,', () => {
  /** Records wrong signatures, and a later verified event. As in CloudWatch, a query returns only its period. */
  async function reject(scene: Scene, source: string, ...hoursAgo: readonly number[]): Promise<void> {
    const wrong = hoursAgo.map((count) => ({ atMs: ago(count), value: 1 }));
    scene.series.set(`${source} WrongSignature`, wrong).set(`${source} Received`, [{ atMs: ago(0.1), value: 1 }]);
    const metrics = await scene.deployment.metrics();
    scene.deployment.metrics = async () => ({
      ...metrics,
      readSeries: async (queries, name, period) =>
        (await metrics.readSeries(queries, name, period)).map((all) => all.filter(({ atMs }) => atMs >= period.from)),
    });
  }

  it.each([
    ['stripe', 0.5, 'reconcile stripe --last 2h --resend'],
    ['stripe', 71.4, 'reconcile stripe --last 73h --resend'],
    ['github', 30, 'reconcile github --last 31h --endpoint WEBHOOK --resend'],
    ['github', 71.4, 'reconcile github --last 72h --endpoint WEBHOOK --resend'],
  ] as const)('prints a command that recovers what %s sent %d hours ago', async (name, age, expected) => {
    const scene = await aProvider(name);
    onTestFinished(() => scene.api.close());
    scene.remember({ at: ago(0.3) }, { at: ago(age) });
    await reject(scene, name, 0.3, age);

    const { code, lines } = await doctor(scene);
    const command = commandIn(lines[0]);

    expect([code, command.join(' ')]).toEqual([0, expected]);
    expect(lines).toEqual([expect.stringMatching(/^warn .*2 deliveries .*even after you recover.*manually, reverse/)]);

    scene.clock.advance(hours(0.5));
    const http = { get: createGet(seconds(10)), post: createPost(seconds(10)) };
    const filledIn = command.map((word) => word.replace('WEBHOOK', 'repos/octo/shop/hooks/42'));
    await scene
      .operate({ ...http, apiKey: () => API_KEY, openResendLog: () => new Set() })
      .run(...filledIn, '--api-url', scene.api.url, '--yes');

    expect(scene.api.requests.filter((request) => request.startsWith('POST'))).toHaveLength(2);
  });

  it.each([
    ['GitHub', { provider: github(), on }, [/app\/hook.*--endpoint WEBHOOK/]],
    ['reconcileEndpoint', { provider: github(), on, reconcileEndpoint: 'app/hook' }, [/^(?!.*WEBHOOK).*2h --resend/]],
    ['PayPal', { provider: paypal(), on }, [/reconcile shop --last 2h --resend/]],
    ['Stripe and an id function', { provider: stripe(), on, id }, [/reconcile shop/]],
    ['GitHub and an id function', { provider: github(), on, id }, []],
    ['tenants', { provider: stripe(), on, findTenant }, []],
    ['another provider', { provider: hmac(SHOP), on }, []],
  ])('suggests only what reconcile accepts for a source with %s', async (_what, shop, expected) => {
    const scene = await anOperatorOfADeployment();
    deploy(scene, defineSources({ shop: shop as never }));
    await reject(scene, 'shop', 1);

    expect((await doctor(scene, /reconcile/)).lines).toEqual(expected.map((each) => expect.stringMatching(each)));
  });

  it.each([
    [[71], /^warn .*1 delivery .*events may be missing.*cannot resend.*#providers-that-cannot-resend$/],
    [[], /^skip .*not checked.*cannot resend.*#providers-that-cannot-resend$/],
  ])('leads a Shopify source with wrong signatures at %j hours ago to the manual', async (hoursAgo, expected) => {
    const scene = await anOperatorOfADeployment();
    deploy(scene, defineSources({ shop: { provider: shopify(), on } }));
    await reject(scene, 'shop', ...hoursAgo);

    expect((await doctor(scene, /recovery of shop/)).lines).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    ['stripe', 72],
    ['bazaar', 24],
  ])('stops warning about the idle source %s after %i hours', async (source, age) => {
    const scene = await anOperatorOfADeployment();
    await reject(scene, source, age);
    scene.series.delete(`${source} Received`);

    expect((await doctor(scene)).lines).toHaveLength(1);
    scene.clock.advance(seconds(60));
    expect((await doctor(scene)).lines).toEqual([]);
  });
});

describe("doctor's check for events to backfill", () => {
  const findings = async (h: Pick<Scene, 'operate'>) => (await doctor(h, /^\w+ +backfill/)).lines;
  const NONE = [expect.stringMatching(/^ok /)];

  it('warns from the deployment of a forgotten handler until its command has run', async () => {
    const h = await createTestSystem();
    for (const [n, type] of ['refunded', 'refunded', 'settled', 'unwanted'].entries()) await h.deliver(`e${n}`, type);
    expect(await findings(h)).toEqual(NONE);

    h.deploy('refunded', 'settled');
    const lines = await findings(h);
    expect(lines).toEqual([expect.stringMatching(/^warn .* shop: .*3 ignored events \(settled: 1, refunded: 2\)/)]);

    expect(await h.operate().run(...commandIn(lines[0]), '--yes')).toBe(0);
    await h.workAll();
    expect([await h.effects(), await findings(h)]).toEqual([3, NONE]);
  });

  it('lists each ignored type with its count, whether or not it has a handler', async () => {
    const h = await createTestSystem();
    const listed = async () => (await doctor(h, /^\w+ +ignored types/)).lines;
    expect(await listed()).toEqual([]);

    for (const [n, type] of ['refunded', 'refunded', 'settled'].entries()) await h.deliver(`e${n}`, type);

    expect(await listed()).toEqual(['ok    ignored types of shop: 3 events in history (settled: 1, refunded: 2)']);
  });

  it('prints one command for all tenants of a source', async () => {
    const h = await aTenantLedger();
    h.release('forgetful', { on });
    for (const tenant of ['a', 'b']) await h.payFor(tenant, 'e1');
    h.release('complete', { on: { paid: on.push } });

    const lines = await findings(h);
    expect(lines).toEqual([expect.stringMatching(/^warn .* ledger: .*2 ignored events/)]);

    await h.operate().run(...commandIn(lines[0]), '--yes');
    await h.workAll();
    expect(await findings(h)).toEqual(NONE);
  });

  it('leaves out events that are too old, have no payload or were delivered again', async () => {
    const h = await createTestSystem();
    await h.deliver('old', 'refunded');
    await h.passDays(15);
    await h.deliver('private', 'refunded', {}, 'private');
    await h.deliver('again', 'refunded');
    h.deploy('refunded');
    await h.deliver('again', 'refunded');

    expect(await findings(h)).toEqual(NONE);
  });

  it('reads the newest 1,000 ignored events, and says so if there are more', async () => {
    const h = await createTestSystem();
    await h.deliver('e', 'refunded');
    for (let n = 1; n < 1000; n += 1) await h.deliver(`e${n}`, 'unwanted');
    h.deploy('refunded');

    expect(await findings(h)).toEqual([expect.stringMatching(/^warn .*1 ignored event \(refunded: 1\)\./)]);
    await h.deliver('last', 'unwanted');
    expect(await findings(h)).toEqual([expect.stringMatching(/^ok .*among the newest 1000/)]);
  });

  it('is skipped if the deployed sources are unavailable', async () => {
    const [h, scene] = [await createTestSystem(), await anOperatorOfADeployment()];
    await h.deliver('e1', 'unwanted');
    scene.deployment.history = h.deployment.history;

    expect(await findings(scene)).toEqual([expect.stringMatching(/^skip .*handlers/)]);
  });
});

describe("doctor's check for a secret without a source", () => {
  const SECRET = 'whsec_0123456789abcdef';

  it.each([1, 2])('warns about a renamed source until its command has dropped all %i secrets', async (count) => {
    const scene = await anOperatorOfADeployment();
    deploy(scene, defineSources({ billing: { provider: stripe(), on } }));
    // The emulator also lists the names of its secrets as sources.
    Object.assign(scene.deployment, { sourceNames: ['billing', 'payments'] });
    scene.secrets.overwrite(JSON.stringify({ billing: [SECRET], payments: Array(count).fill(SECRET) }));

    for (let n = 0; n < count; n += 1) {
      const { code, lines } = await doctor(scene);
      expect([code, lines]).toEqual([0, [expect.stringMatching(/^warn {2}secret of payments: .*renamed/)]]);
      expect(await scene.operate().run(...commandIn(lines[0]))).toBe(0);
    }

    expect((await doctor(scene)).lines).toEqual([]);
  });

  it('accepts forwarding, a source that got tenants, outbound targets and entries without a secret', async () => {
    const scene = await anOperatorOfADeployment({ hasDeliveries: true });
    const app = {
      provider: stripe(),
      on: { '*': forward('https://app.example.test/stripe', { secret: 'app' }) },
    };
    deploy(scene, defineSources({ app, shop: { provider: stripe(), on, findTenant } }));
    scene.secrets.overwrite(
      JSON.stringify({ app: [SECRET], shop: [SECRET], 'deliver:crm': [SECRET], old: [], comment: 'by Terraform' }),
    );

    expect(await doctor(scene)).toEqual({ code: 0, lines: [] });
  });

  it("compares with the stack's URLs if its sources are unavailable, not with the local application", async () => {
    const scene = await anOperatorOfADeployment();
    const loadSources = async () => defineSources({ stripe: { provider: stripe(), on } });

    expect(await doctor({ operate: () => scene.operate({ loadSources }) })).toEqual({ code: 0, lines: [] });
  });
});

describe('doctor, without a metric from the sweep,', () => {
  async function withoutMetrics(): Promise<Scene> {
    const scene = await anOperatorOfADeployment();
    scene.points.set('OutboxOldestMs', []);
    return scene;
  }

  it('warns, and does not report absent counts as ok', async () => {
    const scene = await withoutMetrics();
    scene.points.set('EventWarnings', [1]);

    const { code, lines } = await doctor(scene, /^warn|^skip.*metrics/);

    expect([code, commandIn(lines[0])]).toEqual([0, ['doctor', '--deep']]);
    expect(lines.map((line) => line.split(':')[0])).toEqual([
      'warn  metrics and schedule',
      'skip  wrong signatures',
      'skip  rejected deliveries',
      'skip  ignored events',
      'skip  body mismatches',
      'warn  event warnings',
    ]);
  });

  it.each(['the emulator', 'a new stack', 'a receiver that was just added to an old stack'])(
    'does not warn about %s',
    async (what) => {
      const scene = await withoutMetrics();
      const justNow = plus(scene.clock.now(), -seconds(60));
      scene.deployment.isLocal = what === 'the emulator';
      scene.deployment.createdAt = what === 'a new stack' ? justNow : ago(100);
      scene.inspection.workerModifiedAt = async () => (what.includes('added') ? justNow : undefined);

      expect(await doctor(scene)).toEqual({ code: 0, lines: [] });
    },
  );
});

/**
 * Conventional applications that were written without Oncehook. Each runs behind `forward` as it is, and again after its
 * patch has added `ambient` and `db.route` or `db.nodeRoute` from the packed package.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { defineSources, forward, github, stripe } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { SECRET } from '../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { createGate, runSql } from '../../support/postgres/fixture.ts';
import { adopt, installOriginal, patchOf, run } from './build.ts';
import { type Deployment, deploy } from './deployment.ts';

const PAYMENTS = Array.from({ length: 300 }, (_, n) => ({ id: `evt_${n}`, account: `cus_${n % 10}`, amount: 100 + n }));
type Payment = (typeof PAYMENTS)[number];

const STRIPE = {
  path: '/api/stripe',
  provider: stripe(),
  body: ({ id, account, amount }: Payment) => ({
    id,
    object: 'event',
    type: 'invoice.paid',
    created: 1_790_000_000,
    data: { object: { customer: account, amount_paid: amount } },
  }),
  headers: () => ({}),
};

/** `hasAllRuns` adds the fault runs without the wrapper and with `serialize`, which do not depend on the kind of wrapper. */
const APPLICATIONS = [
  {
    name: 'next',
    args: ['node_modules/next/dist/bin/next', 'start', '--hostname', '127.0.0.1'],
    hasAllRuns: true,
    ...STRIPE,
  },
  { name: 'express', args: ['dist/server.js'], hasAllRuns: false, ...STRIPE },
  { name: 'nest', args: ['dist/main.js'], hasAllRuns: false, ...STRIPE },
  {
    name: 'hono',
    args: ['dist/server.js'],
    hasAllRuns: true,
    path: '/api/github',
    provider: github(),
    body: ({ account, amount }: Payment) => ({
      action: 'created',
      sponsorship: { sponsor: { login: account }, tier: { monthly_price_in_cents: amount } },
    }),
    headers: ({ id }: Payment) => ({ id, type: 'sponsorship.created' }),
  },
];

const accountOf = (event: { body: unknown }) => /cus_\d+/.exec(JSON.stringify(event.body))?.[0];

/** More than `db.route` admits at once. */
const WORKERS = 6;

const servers = useServers();
const column = async (query: string) => (await runSql(servers(), query)).flatMap(Object.values);
const doubledAmounts = () => column('select amount from payments group by amount having count(*) > 1');

/** Injects each fault at a fixed interval. Returns how often each has occurred. */
function injectFaults(app: Deployment): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  const every = (interval: number, name: string, act = () => {}) => {
    let calls = 0;
    counts[name] = 0;
    return (): boolean => {
      calls += 1;
      if (calls % interval !== 0) return false;
      counts[name] = calls / interval;
      act();
      return true;
    };
  };
  const failsMidway = every(13, '500 midway');
  app.onApiCall = () => (failsMidway() ? 500 : 200);
  app.dropsResponse = every(17, 'response dropped');
  app.dropsEarly = every(29, 'disconnected while running');
  app.database.dropsCommit = every(79, 'killed before COMMIT', app.kill);
  app.database.dropsCommitResponse = every(89, 'killed after COMMIT', app.kill);
  return counts;
}

describe.each(APPLICATIONS)('the $name application', ({ name, args, hasAllRuns, path, provider, body, headers }) => {
  let folder: string;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), `oncehook-${name}-`));
    await installOriginal(name, folder);
    if (hasAllRuns) await run('npm run build', folder);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  async function start({ serialized = false, exactlyOnce = true } = {}) {
    const app = await deploy(servers(), folder, args);
    const handle = forward(`${app.url}${path}`, { secret: 'app', exactlyOnce });
    const rule = serialized ? { handle, serialize: accountOf } : handle;
    const sources = defineSources({ shop: { provider, on: { '*': rule } } });
    const receiver = await testReceiver({ sources, secrets: { app: SECRET } });
    onTestFinished(receiver.close);
    const send = async (payments: readonly Payment[]): Promise<void> => {
      for (const payment of payments) await receiver.send('shop', body(payment), headers(payment));
    };
    return { app, receiver, send };
  }

  /** Sends every payment twice before it is processed, and once afterwards. */
  async function runWithFaults(options = {}): Promise<Deployment> {
    const { app, receiver, send } = await start(options);
    const faults = injectFaults(app);
    for (const payments of [[...PAYMENTS, ...PAYMENTS.toReversed()], PAYMENTS]) {
      await send(payments);
      for (let round = 0; round < 100; round += 1) {
        await Promise.all(Array.from({ length: WORKERS }, () => receiver.advance(5000)));
      }
      await receiver.drain();
    }
    console.log(name, { ...faults, 'doubled credits': (await doubledAmounts()).length });
    expect(receiver.parked, app.log.slice(-2000)).toEqual([]);
    expect(Math.min(...Object.values(faults))).toBeGreaterThanOrEqual(3);
    expect(await column('select distinct amount from payments order by amount')).toEqual(
      PAYMENTS.map(({ amount }) => amount),
    );
    return app;
  }

  if (hasAllRuns) {
    it('applies some credits twice under injected faults if its route is not wrapped in db.route', async () => {
      await runWithFaults({ exactlyOnce: false });

      expect(await doubledAmounts()).not.toEqual([]);
    });
  }

  describe('with its route wrapped', () => {
    beforeAll(() => adopt(name, folder));

    it('changes at most ten lines, none inside a handler, and needs nothing from AWS', () => {
      const changesOf = (patch: string) => patch.match(/^[+-](?![+-]).*/gm) ?? [];
      const files = readFileSync(patchOf(name), 'utf8').split(/^diff --git /m);
      const changed = files.flatMap(changesOf);
      // NestJS is configured inside its bootstrap function.
      const outsideBootstrap = files.filter((file) => !file.startsWith('a/src/main.ts')).flatMap(changesOf);
      const dependency = 1;

      expect(changed.filter((line) => line.startsWith('+')).length + dependency).toBeLessThanOrEqual(10);
      expect(outsideBootstrap.filter((line) => /^.\s/.test(line))).toEqual([]);
      expect(['aws-cdk-lib', '@aws-sdk'].filter((each) => existsSync(join(folder, 'node_modules', each)))).toEqual([]);
    });

    it.each(hasAllRuns ? [false, true] : [false])(
      'ends with exact balances under the same faults (serialize: %s)',
      async (serialized) => {
        const app = await runWithFaults({ serialized });

        const expected = [...Map.groupBy(PAYMENTS, ({ account }) => account).values()].map((payments) =>
          payments.reduce((sum, { amount }) => sum + amount, 0),
        );
        expect(await column('select balance from accounts order by id')).toEqual(expected);
        expect(await doubledAmounts()).toEqual([]);
        expect(app.log).not.toContain('ambient()');
      },
    );

    it("keeps ordinary requests out of a webhook's transaction", async () => {
      const { app, receiver, send } = await start();
      const gate = createGate();
      const ids = Array.from({ length: 20 }, (_, n) => `user_${10 + n}`);
      app.onApiCall = () => gate.pass().then(() => 500);
      await send(PAYMENTS.slice(0, 1));
      const attempt = receiver.advance(0);
      await gate.reached;

      const seen = await Promise.all(
        ids.map(async (id) => {
          await fetch(`${app.url}/api/accounts`, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify({ id }),
          });
          return (await fetch(`${app.url}/api/accounts`)).text();
        }),
      );
      gate.open();
      await attempt;

      expect(seen).toEqual(ids.map((id) => expect.stringContaining(id)));
      expect(seen.join()).not.toContain('cus_0');
      expect(await column('select id from accounts order by id')).toEqual(ids);
    });

    // Turbopack also builds middleware that imports Node.js modules, which then fails on every request.
    if (name === 'next') {
      it('runs Edge middleware that imports an ambient pool', async () => {
        const { app } = await start();

        expect(await (await fetch(`${app.url}/status`)).json()).toEqual({ runtime: 'edge', connections: 0 });
      });
    }

    it('writes one activity row, even from after(), when two attempts roll back before one commits', async () => {
      const { app, receiver, send } = await start();
      const statuses = [500, 500];
      app.onApiCall = () => statuses.shift() ?? 200;

      await send(PAYMENTS.slice(0, 1));
      await receiver.drain();

      await expect.poll(() => column('select text from activity')).toEqual(['paid: cus_0']);
    });
  });
});

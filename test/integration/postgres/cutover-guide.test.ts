/** Follows the cutover of an existing application, its rollback and its recoveries. Each invoice is worth 100. */
import Stripe from 'stripe';
import { describe, expect, it, onTestFinished } from 'vitest';
import { epochMs, hours, toIso } from '../../../lambda/core/time.ts';
import { defineSources, forward, stripe } from '../../../lambda/oncehook.ts';
import { blocksOf } from '../../support/docs/pages.ts';
import { aStripeAccount } from '../../support/history/a-stripe-account.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { writeProject } from '../../support/postgres/guide.ts';
import { listLostCommits } from '../../support/postgres/lost-commits.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { startRoute } from '../../support/route-server.ts';

const servers = useServers();

/** The value of `secret('app')` in tests. */
const secret = 'app';
const TYPE = 'invoice.paid';
const ADDS = 'a route that adds';
const LEDGER = "the guide's route";

/** An event's ID is its invoice and customer, with `-twin` for a twin. */
function bodyOf(id: string): string {
  const invoice = id.replace('-twin', '');
  const object = { id: invoice, customer: invoice, currency: 'usd', amount_paid: 100 };
  return JSON.stringify({ id, type: TYPE, data: { object } });
}

/** The guide's modules, behind a server whose release the test can change. */
async function anApplication(kind: string, customers: readonly string[]) {
  await resetDatabase(servers());
  const files = blocksOf('docs/guides/existing-app.md').flatMap(({ file, code }) => {
    const connected = code.replace('process.env.DATABASE_URL', `'${urlOf(servers().port)}'`);
    return file === undefined ? [] : [[file, connected.replace('oncehook-postgres', 'oncehook/postgres')]];
  });
  const project = writeProject(Object.fromEntries(files));
  const { pool, webhookDb } = await import(`${project}/src/database.ts`);
  const { applyEvent } = await import(`${project}/src/billing.ts`);
  await pool.query(`drop table if exists accounts, payments cascade;
    create table accounts (id text, currency text default 'usd', balance int default 0);
    create table payments (invoice text unique, account text, amount int)`);
  await pool.query('insert into accounts (id) select unnest($1::text[])', [customers]);

  async function plain(request: Request): Promise<Response> {
    const signature = String(request.headers.get('stripe-signature'));
    // The receiver has a manual clock, so any age is accepted.
    const event = Stripe.webhooks.constructEvent(await request.text(), signature, secret, Number.POSITIVE_INFINITY);
    if (kind === LEDGER) await applyEvent(event);
    else await pool.query('update accounts set balance = balance + 100 where id = $1', [event.id]);
    return new Response();
  }
  let route = plain;
  const network = { losesResponses: false, asksForSignIn: false };
  const { url, close } = await startRoute(async (outgoing, _count, request) => {
    if (network.asksForSignIn) return void outgoing.end('Sign in');
    const { status, headers } = await route(new Request('http://127.0.0.1/', { method: 'POST', ...request }));
    if (network.losesResponses && request.body.includes(TYPE)) outgoing.destroy();
    else outgoing.writeHead(status, Object.fromEntries(headers)).end();
  });
  onTestFinished(() => close().then(() => pool.end()));
  return {
    url,
    network,
    deploy(wrapper?: { allowDirect?: true }): void {
      route = wrapper === undefined ? plain : webhookDb.route(plain, { secret, ...wrapper });
    },
    async sendDirectly(id: string): Promise<number> {
      const body = bodyOf(id);
      const headers = { 'stripe-signature': Stripe.webhooks.generateTestHeaderString({ payload: body, secret }) };
      return (await fetch(url, { method: 'POST', body, headers })).status;
    },
    balances: async () =>
      (await runSql(servers(), 'select balance from accounts order by id')).map(({ balance }) => balance),
  };
}

async function aReceiver(url: string) {
  const sourcesFor = (exactlyOnce: boolean) =>
    defineSources({ stripe: { provider: stripe(), on: { '*': forward(url, { secret: 'app', exactlyOnce }) } } });
  const h = await createTestSystem({ sources: sourcesFor(true) });
  return {
    ...h,
    send: (id: string) => h.sendSigned('stripe', { body: bodyOf(id) }).then(() => h.workAll()),
    turnOffExactlyOnce: () => h.deploySources(sourcesFor(false)),
    turnOnExactlyOnce: () => h.deploySources(sourcesFor(true)),
    async settle(): Promise<void> {
      h.clock.advance(hours(1));
      await h.workAll();
    },
  };
}

describe.each([ADDS, LEDGER])('with %s', (kind) => {
  it('a cutover credits the invoices before, during and after the switch once', async () => {
    const invoices = ['unwrapped', 'direct', 'missed', 'forwarded'];
    const app = await anApplication(kind, invoices);
    const h = await aReceiver(app.url);
    const account = await aStripeAccount(h, h.send);
    async function occur(id: string, deliver?: (id: string) => Promise<unknown>): Promise<void> {
      account.events.unshift({ id, type: TYPE, at: h.clock.now(), isAcknowledged: deliver !== undefined });
      await deliver?.(id);
      await h.settle();
    }

    await occur('unwrapped', app.sendDirectly);
    app.deploy({ allowDirect: true });
    await occur('direct', app.sendDirectly);
    await occur('forwarded', h.send);
    await occur('missed');
    for (let round = 0; round < 2; round += 1) await account.reconcile('reconcile stripe --resend').then(h.settle);
    app.deploy({});

    expect(await app.balances()).toEqual([100, 100, 100, 100]);
    expect(await app.sendDirectly('forwarded')).toBe(401);
    for (const id of kind === LEDGER ? invoices.map((each) => `${each}-twin`) : ['forwarded', 'missed'])
      await h.send(id);
    expect([await app.balances(), h.parked(), h.queued()]).toEqual([[100, 100, 100, 100], [], []]);
  });

  it('a cutover that wraps the route afterward credits each invoice once', async () => {
    const app = await anApplication(kind, ['plain', 'wrapped', 'exactly-once']);
    const h = await aReceiver(app.url);
    const { network } = app;
    async function sendAndLoseResponse(id: string): Promise<void> {
      network.losesResponses = true;
      await h.send(id);
      network.losesResponses = false;
    }
    h.turnOffExactlyOnce();

    await h.send('plain');
    app.deploy({});
    await sendAndLoseResponse('wrapped');
    h.turnOnExactlyOnce();
    await h.settle();
    await sendAndLoseResponse('exactly-once');
    await h.settle();
    for (const id of ['plain', 'wrapped', 'exactly-once']) await h.send(id);

    expect([await app.balances(), h.parked(), h.queued()]).toEqual([[100, 100, 100], [], []]);
  });

  it.each([
    ['after', 100],
    ['before', kind === ADDS ? 200 : 100],
  ])('a rollback that removes the wrapper %s the last retry credits that invoice %i', async (when, retried) => {
    const app = await anApplication(kind, ['retried', 'direct']);
    const h = await aReceiver(app.url);
    app.deploy({});
    app.network.losesResponses = true;
    await h.send('retried');
    app.network.losesResponses = false;

    app.deploy({ allowDirect: true });
    await app.sendDirectly('direct');
    if (when === 'after') await h.settle();
    h.turnOffExactlyOnce();
    app.deploy();
    await h.settle();
    if (kind === LEDGER) await app.sendDirectly('retried-twin');

    expect([await app.balances(), h.parked(), h.queued()]).toEqual([[100, retried], [], []]);
  });

  it('the replay after mark-missing credits an invoice that a sign-in page acknowledged', async () => {
    const app = await anApplication(kind, ['first', 'swallowed']);
    const h = await aReceiver(app.url);
    h.turnOffExactlyOnce();
    app.deploy({});
    await h.send('first');
    app.network.asksForSignIn = true;
    await h.send('swallowed');
    app.network.asksForSignIn = false;

    for (let round = 0; round < 2; round += 1) {
      for (const { eventId } of await h.json('inbox list --all --contains mark-missing --yes'))
        await h.run(`events replay stripe ${eventId} --reason swallowed --yes`).then(h.settle);
    }

    expect(await app.balances()).toEqual([100, 100]);
  });

  it('the steps after a restore of PostgreSQL credit a lost invoice once', async () => {
    const app = await anApplication(kind, ['kept', 'lost']);
    const h = await aReceiver(app.url);
    app.deploy({});
    h.clock.set(epochMs(Date.now()));
    const start = toIso(h.clock.now());
    for (const id of ['kept', 'lost']) await h.send(id);
    for (const undo of [
      "update accounts set balance = 0 where id = 'lost'",
      "delete from payments where invoice = 'lost'",
      "delete from oncehook.oncehook_events where key = 'stripe#lost'",
    ])
      await runSql(servers(), undo);

    for (let round = 0; round < 2; round += 1) {
      for (const { id } of (await listLostCommits(h.stage, urlOf(servers().port), start)).lost)
        await h.run(`events replay stripe ${id} --reason restore --yes`).then(h.settle);
    }

    expect(await app.balances()).toEqual([100, 100]);
  });
});

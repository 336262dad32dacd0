/** A parked event of each kind is applied once after its dead letter and its body have expired. */

import { expect, it, onTestFinished } from 'vitest';
import { forward } from '../../../lambda/extensions/forward/forward.ts';
import { defineSources, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { CONFIG } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';
import { startPglite } from '../../support/pglite.ts';
import { startRoute } from '../../support/route-server.ts';
import { aDeliverer, aMessage, anInvocation } from '../extensions/outbound-webhooks/a-deliverer.ts';

const LARGE = { text: noise(1_500_000) };
const refuse = () => Promise.reject(new Permanent('no such plan'));

it("a tenant's event keeps its tenant", async () => {
  const k = await aKeeper({ isOff: true });
  const tenants: unknown[] = [];
  const findTenant = async (name: string) => ({ id: name, secrets: [name] });
  k.release('bad', { findTenant, on: { paid: refuse } });
  await k.sendSigned('ledger/acme', { body: JSON.stringify({ id: 'e1', type: 'paid', ...LARGE }), secret: 'acme' });
  await k.passDays(40);
  expect(k.stored.size).toBe(0);
  k.release('good', { findTenant, on: { paid: async (event) => void tenants.push(Object(event).tenant) } });

  await k.run('dlq redrive --tenant acme').then(() => k.workAll());

  expect([tenants, await k.json('dlq list')]).toEqual([['acme'], []]);
});

it('a repair is applied', async () => {
  const k = await aKeeper();
  k.release('bad', { on: { paid: credit(1) }, repairs: { fix: { paid: refuse } } });
  await k.deliver('e1', 'paid', { customer: 'ann', ...LARGE }, 'ledger');
  await k.run('events repair fix e1 --yes').then(() => k.workAll());
  await k.passDays(40);
  // History's copy would hide a loss of the keeper's.
  k.stored.clear();
  const repaired: string[] = [];
  k.release('good', { on: { paid: credit(1) }, repairs: { fix: { paid: async ({ id }) => void repaired.push(id) } } });

  await k.run('dlq redrive --all --process-expired --yes').then(() => k.workAll());

  expect([repaired, await k.json('dlq list')]).toEqual([['e1'], []]);
});

it('a forwarded event reaches its route', async () => {
  const route = await startRoute((response) => response.end());
  onTestFinished(route.close);
  const k = await aKeeper({ isOff: true });
  await k.deliver('e1', 'broken', LARGE);
  await k.passDays(40);
  expect(k.stored.size).toBe(0);
  k.deploySources(
    defineSources({ shop: { provider: hmac(SHOP), on: { broken: forward(route.url, { secret: 'app' }) } } }),
  );

  // After 30 days the route may have deleted its record, so the worker parks the event as possibly applied.
  await k.run('dlq redrive --all').then(() => k.workAll());
  expect([route.requests.length, await k.json('dlq list')]).toMatchObject([0, [{ reason: 'possibly-applied' }]]);
  await k.run('inbox clear shop e1 --reason checked --yes');
  await k.run('dlq redrive --all').then(() => k.workAll());

  expect([route.requests.length, await k.json('dlq list')]).toEqual([1, []]);
});

it('a SQL handler is applied', async () => {
  const pglite = await startPglite();
  onTestFinished(() => pglite.close());
  await pglite.exec(`create table payments (id text); ${schemaSql()}`);
  const paid = postgres(() => fromPglite(pglite)).handler(
    async (event, work) => void (await work.tx.query('insert into payments values ($1)', [event.id])),
  );
  const k = await aKeeper({ isOff: true });
  await k.deliver('e1', 'broken', LARGE);
  await k.passDays(40);
  k.deploySources(defineSources({ shop: { provider: hmac(SHOP), on: { broken: paid } } }));

  await k.run('dlq redrive --all').then(() => k.workAll());

  expect([(await pglite.query('select id from payments')).rows, await k.json('dlq list')]).toEqual([
    [{ id: 'e1' }],
    [],
  ]);
});

it('an outbound webhook reaches its target under its first ID', async () => {
  const k = await aKeeper({ isOff: true });
  const { deliver, controls, posts } = aDeliverer();
  const { body, attributes } = aMessage({ target: 'billing' });
  const deliverAll = () =>
    Promise.all(
      k.deliveries.stored.map((each) => deliver(aMessage(each.attributes, { body: each.body }), anInvocation())),
    );
  k.deliveries.put(body, attributes);
  controls.answer = { kind: 'answered', status: 500, retryAfter: undefined };
  expect(await deliverAll()).toEqual(['keep']);
  k.queues.receiveBatch(CONFIG.deliveriesQueueUrl, 0, { maxReceives: 0, dlq: k.dlqs.deliveries });
  await k.passDays(40);
  controls.answer = { ...controls.answer, status: 200 };

  await k.run('dlq redrive --all');

  expect([await deliverAll(), await k.json('dlq list')]).toEqual([['done'], []]);
  const sent = [posts[0]?.headers['webhook-id'] ?? expect.fail(), body];
  expect(posts.map((post) => [post.headers['webhook-id'], `${Buffer.from(post.body)}`])).toEqual([sent, sent]);
});

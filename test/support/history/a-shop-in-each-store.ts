import { onTestFinished } from 'vitest';
import type { Targets } from '../../../lambda/core/publication.ts';
import { forward, type Handler, type OrderRule, Permanent, publish } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { TABLES } from '../config.ts';
import { startPglite } from '../pglite.ts';
import { startRoute } from '../route-server.ts';
import { aParkingShop, fieldOf } from './a-parking-shop.ts';

export const STORES = ['DynamoDB', 'PostgreSQL', 'forward', 'publish'] as const;

/** Starting a database takes longer than a file's tests, so they share one. */
let database: ReturnType<typeof startPglite> | undefined;

/** A shop whose type `paid` is applied in this store. While `app.isDown`, each attempt fails and is retried. */
export async function aShopIn(store: (typeof STORES)[number], order?: OrderRule) {
  const app = { isDown: false, isBroken: false };
  const received: unknown[] = [];
  const receive = (body: Buffer | string) => app.isDown || received.push(JSON.parse(body.toString()).amount);
  const targets: Targets = {
    checkBus: async () => undefined,
    async send(_target, { body }) {
      receive(body);
      return app.isDown ? { kind: 'failed', reason: '503' } : { kind: 'accepted', id: 'sent' };
    },
  };
  const shop = await aParkingShop({ targets });
  function check(): void {
    if (app.isBroken) throw new Permanent('no such plan');
    if (app.isDown) throw new Error('503');
  }

  const stores = {
    async DynamoDB() {
      let runs = 0;
      const handle: Handler = async (event, work) => {
        check();
        const Item = { accountId: String(++runs).padStart(3, '0'), balance: fieldOf(event, 'amount') };
        work.write({ Put: { TableName: TABLES.accounts, Item } });
      };
      const applied = async () => Object.entries(await shop.balances()).toSorted();
      return { handle, applied: async () => (await applied()).map(([, amount]) => amount) };
    },
    async PostgreSQL() {
      database ??= startPglite();
      const pglite = await database;
      await pglite.exec(`drop schema if exists oncehook cascade; drop table if exists payments;
        ${schemaSql()} create table payments (n serial, amount int)`);
      const handle = postgres(async () => fromPglite(pglite)).handler(async (event, work) => {
        check();
        await work.tx.query('insert into payments (amount) values ($1)', [fieldOf(event, 'amount')]);
      });
      const read = () => pglite.query<{ amount: number }>('select amount from payments order by n');
      return { handle, applied: async () => (await read()).rows.map(({ amount }) => amount) };
    },
    async forward() {
      const route = await startRoute((response, _count, { body }) => {
        receive(body);
        response.writeHead(app.isDown ? 503 : 200).end();
      });
      onTestFinished(route.close);
      return { handle: forward(route.url, { secret: 'app' }), applied: async () => received };
    },
    publish: async () => ({ handle: publish(['audit']), applied: async () => received }),
  };

  const { handle, applied } = await stores[store]();
  const deploy = (rule = order) => shop.deploy({ on: { paid: rule === undefined ? handle : { handle, order: rule } } });
  await deploy();
  return {
    ...shop,
    app,
    /** The amounts of the applied events, in order. */
    applied,
    deployOrder: deploy,
    /** The reason and the error's name of each parked event. */
    parks: async () => (await shop.json('dlq list')).map(({ reason, lastError }) => `${reason} ${lastError?.name}`),
  };
}

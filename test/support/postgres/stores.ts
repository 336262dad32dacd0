import { describe, it } from 'vitest';
import type { Handler, HandlerAnswer, WebhookEvent, Work } from '../../../lambda/core/handler/handler.ts';
import type { PrepareWork } from '../../../lambda/extensions/postgres/handler/types.ts';
import * as entry from '../../../lambda/postgres.ts';
import { TABLES } from '../config.ts';
import { useServers } from './conformance.ts';
import { type Body, createGate, type Fixture, withFixture } from './fixture.ts';
import { PG } from './libraries.ts';

/** What a handler can do on either store. */
export interface CommonWork extends Pick<Work, 'emit' | 'alsoOnce'> {
  add(amount: number): PromiseLike<unknown>;
  /** Makes this run lose a race to another writer. */
  conflict(): PromiseLike<unknown>;
}

export type Apply = (event: WebhookEvent<Body>, work: CommonWork) => HandlerAnswer;

export interface StoreFixture extends Fixture {
  readonly isSql: boolean;
  /** `prepare` runs before the transaction opens. */
  handler(apply: Apply, prepare?: (event: WebhookEvent<Body>, work: PrepareWork) => unknown): Handler<Body>;
}

export const SERIALIZATION_FAILURE = "do $$ begin raise exception using errcode = '40001'; end $$";

const onDynamoDb = (f: Fixture): StoreFixture => ({
  ...f,
  isSql: false,
  balance: async () => (await f.stage.items('accounts')).find(({ accountId }) => accountId === 'a')?.['balance'] ?? 0,
  handler: (apply, prepare) => async (event, work) => {
    await prepare?.(event, work);
    const TableName = TABLES.accounts;
    return apply(event, {
      ...work,
      add: async (amount) =>
        work.write({
          Update: {
            TableName,
            Key: { accountId: 'a' },
            UpdateExpression: 'ADD balance :amount',
            ExpressionAttributeValues: { ':amount': amount },
          },
        }),
      async conflict() {
        await work.get({ TableName, Key: { accountId: 'other' }, attributes: ['version'] });
        await f.stage.put('accounts', { accountId: 'other', version: f.stage.calls.length });
      },
    });
  },
});

const onPostgres = (f: Fixture): StoreFixture => ({
  ...f,
  isSql: true,
  handler(run, prepare) {
    const apply = (event: WebhookEvent<Body>, work: entry.SqlWork<unknown>) =>
      run(event, {
        ...work,
        add: (amount) => f.library.credit(work.tx, 'a', amount),
        conflict: () => f.library.raw(work.tx, SERIALIZATION_FAILURE),
      });
    return prepare === undefined ? f.db.handler(apply) : f.db.handler({ prepare, apply });
  },
});

/** Runs each case with DynamoDB handlers and with SQL handlers. */
export function describeStores(cases: Readonly<Record<string, (f: StoreFixture) => Promise<void>>>): void {
  const servers = useServers();
  describe.each([
    ['DynamoDB', onDynamoDb],
    ['PostgreSQL', onPostgres],
  ])('event processing on %s', (_name, on) => {
    it.each(Object.entries(cases))(
      '%s',
      (_title, test) =>
        withFixture({ servers: servers(), port: servers().port, entry, library: PG }, (f) => test(on(f))),
      60_000,
    );
  });
}

/** Runs `second` while the DynamoDB commit of `first` is on its way. A SQL handler has committed in PostgreSQL by then. */
export async function duringCommit<T>(f: Fixture, first: () => Promise<T>, second: () => Promise<T>): Promise<T[]> {
  const gate = createGate();
  f.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { wait: gate.pass() } : undefined));
  const held = first();
  await gate.reached;
  f.stage.intercept(undefined);
  const overtaking = await second().finally(gate.open);
  return [await held, overtaking];
}

/** Adds 10 and emits a receipt. */
export const credit: Apply = async (event, work) => {
  await work.add(10);
  work.emit('receipt', event.id);
};

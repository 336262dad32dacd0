import { readFileSync } from 'node:fs';
import { drizzle } from 'drizzle-orm/node-postgres';
import type { Kysely, Transaction } from 'kysely';
import { Client, Pool, type PoolClient } from 'pg';
import type Stripe from 'stripe';
import { expect, expectTypeOf, it } from 'vitest';
import { largestRowBytes } from '../../../../lambda/core/outbox/outbox-row.ts';
import { encodeOutput, MAX_MESSAGES_BYTES } from '../../../../lambda/extensions/postgres/handler/output.ts';
import { defineSources, stripe, type WebhookEvent } from '../../../../lambda/oncehook.ts';
import {
  type Database,
  fromDrizzle,
  fromKysely,
  fromPg,
  fromPglite,
  fromPrisma,
  postgres,
  schemaSql,
} from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { createProtocol } from '../../../support/protocol.ts';

const connect = (): Promise<Database<PoolClient>> =>
  Promise.reject(new Error('invalid URL postgres://app:hunter2@db/app'));
const noop = async (): Promise<void> => {};

it.each([
  [() => postgres({} as never), 'takes a function'],
  [() => postgres(connect, { shema: 'a' } as never), 'shema'],
  [() => postgres(connect, { isolation: 'snapshot' as never }), 'serializable'],
  [() => postgres(connect).handler({ prepare: noop } as never), '{ prepare, apply }'],
  [() => postgres(connect).handler({ prepare: noop, apply: noop, order: {} } as never), 'Rule options go beside it'],
  [() => fromPg(new Client() as never), 'takes a pg Pool'],
  [() => fromDrizzle(drizzle(new Client())), 'on a pool'],
  [() => fromKysely(new Pool() as never), 'takes a Kysely instance'],
  [() => fromPrisma('url' as never), 'takes a Prisma client'],
  [() => fromPglite(undefined as never), 'takes a PGlite instance'],
])('throws an error that explains the misuse of the postgres() API (case %#)', (misuse, message) => {
  expect(misuse).toThrow(message);
});

it.each(['', 'Upper', '1st', 'pg_own', 'a"b', 'a\n', 'x'.repeat(64)])('rejects the schema name %j', (schema) => {
  expect(() => schemaSql(schema)).toThrow('Invalid PostgreSQL schema name');
  expect(() => postgres(connect, { schema })).toThrow('Invalid PostgreSQL schema name');
});

it('accepts a schema name of 63 characters', () => {
  expect(schemaSql('x'.repeat(63))).toContain(`"${'x'.repeat(63)}".oncehook_events`);
});

it("matches the DDL in the example's migration", () => {
  const migration = readFileSync('examples/stripe-postgres/drizzle/0000_oncehook.sql', 'utf8');

  expect(migration.replaceAll('--> statement-breakpoint', '').trim()).toBe(schemaSql());
});

it.each([
  ['hides a URL in a connection error', connect, '(invalid URL …)'],
  ['asks for an adapter around a bare client', () => drizzle.mock() as never, 'Wrap the client'],
])('%s', async (_title, open, message) => {
  const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), postgres(open).handler(noop));

  expect(outcome).toMatchObject({ kind: 'retry-later', error: { message: expect.stringContaining(message) } });
});

it('parks an event whose SQL handler is called from a DynamoDB handler', async () => {
  const handler = postgres(connect).handler(noop);

  const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), (event, work) =>
    handler(event, work),
  );

  expect(outcome).toMatchObject({
    kind: 'parked',
    error: { message: expect.stringContaining('Register it directly') },
  });
});

it('accepts emitted messages up to the size limit, and rejects one byte more', () => {
  const empty = { id: 'a#b#1', topic: 't', group: undefined, payload: '' };
  const encode = (bytes: number) => () =>
    encodeOutput(
      {
        result: undefined,
        alsoOnce: undefined,
        messages: [{ ...empty, payload: '1'.repeat(bytes - largestRowBytes(empty)) }],
      },
      new Set(),
    );

  expect(encode(MAX_MESSAGES_BYTES)).not.toThrow();
  expect(encode(MAX_MESSAGES_BYTES + 1)).toThrow('limit per event');
});

it("db.handler infers the types of the client library's transaction, the prepared value and the event body", () => {
  const db = postgres(async () => fromPg(new Pool()));
  const phased = db.handler({
    prepare: async (event: WebhookEvent<{ id: string }>) => event.body.id,
    async apply(event, work, id) {
      expectTypeOf([event.body.id, id]).toEqualTypeOf<string[]>();
      expectTypeOf(work.tx).toEqualTypeOf<PoolClient>();
      expectTypeOf(work).not.toHaveProperty('write');
    },
  });
  defineSources({
    stripe: {
      provider: stripe<Stripe.Event>(),
      on: {
        'invoice.created': phased,
        'invoice.paid': db.handler(async (event) => void expectTypeOf(event.body.data.object.amount_paid).toBeNumber()),
      },
    },
  });
  type Tables = { accounts: { id: string } };
  expectTypeOf((kysely: Kysely<Tables>) => fromKysely(kysely)).returns.toEqualTypeOf<Database<Transaction<Tables>>>();
});

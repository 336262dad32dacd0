import { PrismaPg } from '@prisma/adapter-pg';
import { expect } from 'vitest';
import { toJsonb } from '../../../../lambda/extensions/postgres/jsonb.ts';
import { afterCommit, fromPrisma, postgres } from '../../../../lambda/postgres.ts';
import { CREATE_PAYLOADS } from '../../../support/postgres/cases/payloads.ts';
import { describeConformance, useServers } from '../../../support/postgres/conformance.ts';
import type { Library } from '../../../support/postgres/libraries.ts';
import { describeHandlerMeaning } from '../handler-meaning.ts';
import { type Prisma, PrismaClient } from './generated/client.ts';

const PRISMA: Library<Prisma.TransactionClient> = {
  name: 'Prisma',
  open: (entry, config) => entry.fromPrisma(new PrismaClient({ adapter: new PrismaPg(config) })),
  share(config) {
    const client = new PrismaClient({ adapter: new PrismaPg(config) });
    return { client, adapt: (entry) => entry.fromPrisma(client) };
  },
  credit: (tx, id, balance) =>
    tx.account.upsert({ where: { id }, create: { id, balance }, update: { balance: { increment: balance } } }),
  savePayload: (tx, body: ReturnType<typeof toJsonb>) => tx.payload.create({ data: { body } }),
  raw: (tx, statement) => tx.$executeRawUnsafe(statement),
};

describeHandlerMeaning(useServers(), PRISMA);

describeConformance(PRISMA, {
  async "takes the name of a run whose only write the adapter missed, in a model extension's $parent"(f) {
    const client = (f.shared().client as PrismaClient).$extends({
      model: {
        account: {
          add(amount: number) {
            return PRISMA.credit(Object(this).$parent, 'a', amount);
          },
        },
      },
    });
    const handle = postgres(() => fromPrisma(client)).handler(async (_event, work) => {
      work.alsoOnce('payment', { amount: 100 });
      await work.tx.account.add(100);
    });

    expect(await f.send(handle)).toEqual({ kind: 'processed', attempt: 1 });
    expect([(await f.send(handle, { id: 'twin' })).kind, await f.balance()]).toEqual(['duplicate', 100]);
  },

  async 'drops the afterCommit function of a nested transaction that rolls back'(f) {
    const seen: string[] = [];
    const nested = f.db.handler(async (_event, work) => {
      const tx = work.tx as PrismaClient;
      const note = (name: string) => afterCommit(() => seen.push(name));
      await tx.$transaction(() => note('kept'));
      await tx.$transaction(() => note('dropped').then(() => Promise.reject(new Error('no')))).catch(() => {});
    });

    await f.send(nested);

    expect(seen).toEqual(['kept']);
  },

  async 'never rounds a toJsonb value in a raw query'(f) {
    await f.sql(CREATE_PAYLOADS);
    const body = toJsonb({ id: 820982911946154508n });
    const insert = (value: unknown) =>
      f.db.handler(async (_event, { tx }) => {
        await (tx as PrismaClient).$executeRaw`insert into payloads (body) values (${value}::jsonb)`;
      });

    expect(await f.send(insert(body))).toMatchObject({ error: { message: expect.stringContaining('String(toJsonb') } });
    await f.send(insert(String(body)));
    expect(await f.sql('select body::text from payloads')).toEqual([{ body: '{"id": 820982911946154508}' }]);
  },

  async 'runs both forms of a nested transaction'(f) {
    const nested = f.db.handler(async (_event, work) => {
      const tx = work.tx as PrismaClient;
      await tx.$transaction([tx.account.create({ data: { id: 'a', balance: 1 } }), tx.account.count()]);
      await tx.$transaction((inner) => inner.account.create({ data: { id: 'a' } })).catch(() => {});
    });

    expect(await f.send(nested)).toMatchObject({ kind: 'processed' });
    expect(await f.balance()).toBe(1);
  },
});

// Checked by the compiler only: work.tx is inferred with the generated models.
declare const prisma: PrismaClient;
postgres(() => fromPrisma(prisma)).handler(async (_event, work) => {
  (await work.tx.account.findFirstOrThrow()).balance satisfies number;
  // @ts-expect-error There is no such model.
  await work.tx.invoice.findMany();
});

import { describe, expect, it } from 'vitest';
import { type Handler, verbatim } from '../../../../lambda/oncehook.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import type { Servers } from '../../../support/postgres/servers.ts';
import { createProtocol } from '../../../support/protocol.ts';

const INVALID = 'insert into accounts values (null)';

/** Tests the mistakes that stop a SQL handler. Only on an ambient client can it commit after an error without a savepoint. */
export function describeStrictLevel(servers: () => Servers, library: SharedClient): void {
  const { create, raw, transaction } = library;

  describe.each([
    ['direct', 'port'],
    ['through PgBouncer', 'poolerPort'],
  ] as const)(`a SQL handler on ${library.name}, %s`, (_route, port) => {
    async function start() {
      const app = await anApplication(servers(), library, { port: servers()[port] });
      // In a project, Oncehook's own frames are in node_modules.
      const mapStack = (stack: string) => stack.replaceAll('/lambda/', '/node_modules/oncehook/');
      const { process } = createProtocol(await createMemoryStage(), { mapStack });
      const send = (eventId: string, handle: Handler<never>, options: object = {}) =>
        process(anEvent({ eventId }), { handle, ...options });
      return { ...app, send };
    }

    it('parks for a caught error, unless it was a unique violation or had its own savepoint', async () => {
      const { db, client, send, ids } = await start();
      const catching = (query: (tx: object) => PromiseLike<unknown>) =>
        db.handler(async ({ id }, { tx }) => {
          await create(client, id);
          try {
            await query(Object(tx));
          } catch {}
        });
      // postgres.js 3 records too few frames to reach the handler's line.
      const line =
        library.name === 'postgres.js 3' ? {} : { location: expect.stringContaining('/test/integration/postgres/') };
      const invalid = catching(() => raw(client, INVALID));
      const withSavepoint = catching(async (tx) => {
        await raw(tx, 'savepoint optional');
        await Promise.resolve(raw(tx, INVALID)).finally(() => raw(tx, 'rollback to optional'));
      });

      expect(await send('caught', invalid)).toMatchObject({
        kind: 'parked',
        reason: 'permanent',
        error: {
          message: expect.stringContaining('SAVEPOINT'),
          ...line,
        },
      });
      const nested = catching(() => transaction(client, async (tx) => raw(tx, INVALID)));
      expect(await send('nested', nested)).toMatchObject({ kind: 'parked' });
      await send('savepoint', withSavepoint);
      await send(
        'unique',
        catching(() => create(client, 'unique')),
      );
      expect(await ids()).toEqual(['savepoint', 'unique']);
    });

    it('stops for a failed step or a broken name, and accepts verbatim in both phases', async () => {
      const { db, client, send, ids } = await start();
      const apply = async ({ id }: { id: string }) => void (await create(client, id));
      const handlers = {
        step: db.handler({
          prepare: (_event, work) => work.step('pay', () => Promise.reject(new Error())).catch(() => {}),
          apply,
        }),
        name: db.handler((event, work) =>
          apply(event)
            .then(() => work.alsoOnce('paid:undefined'))
            .catch(() => {}),
        ),
        early: db.handler({ prepare: async (_event, work) => work.alsoOnce(`a:${verbatim(work, 'null')}`), apply }),
        late: db.handler((event, work) => apply(event).then(() => work.alsoOnce(`b:${verbatim(work, 'null')}`))),
      };

      const kinds: string[] = [];
      for (const [id, handle] of Object.entries(handlers)) kinds.push((await send(id, handle)).kind);

      expect(kinds).toEqual(['parked', 'parked', 'processed', 'processed']);
      expect(await ids()).toEqual(['early', 'late']);
    });

    it('takes the name of a run that acts only outside the transaction, if unused-name is ignored', async () => {
      const { db, send } = await start();
      const paid: string[] = [];
      const handle = db.handler({
        prepare: async (_event, work) => work.alsoOnce('payment'),
        apply: async ({ id }) => void paid.push(id),
      });

      for (const id of ['first', 'twin']) await send(id, handle, { ignoreWarnings: ['unused-name'] });

      expect(paid).toEqual(['first']);
    });

    it('leaves the name of an empty run free', async () => {
      const { db, client, send, ids } = await start();
      const handle = db.handler(async ({ id }, work) => {
        work.alsoOnce('payment');
        if (id !== 'unpaid') await create(client, id);
      });

      for (const id of ['unpaid', 'paid', 'twin']) await send(id, handle);

      expect(await ids()).toEqual(['paid']);
    });
  });
}

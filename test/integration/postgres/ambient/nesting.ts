import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import { runSql } from '../../../support/postgres/fixture.ts';
import type { Servers } from '../../../support/postgres/servers.ts';

const action = fc.constantFrom('write', 'write', 'violate', 'violate and catch', 'throw');
type Action = typeof action extends fc.Arbitrary<infer Name> ? Name : never;

/** Concurrent branches of steps. A step is an action or a transaction of actions, and its error is caught. */
const program = fc.array(fc.array(fc.oneof(action, fc.array(action, { maxLength: 3 })), { maxLength: 4 }), {
  minLength: 2,
  maxLength: 4,
});

/** How failures and transactions of an ambient client behave inside the event's transaction. */
export function describeNesting(servers: () => Servers, library: SharedClient): void {
  const { create, raw, transaction } = library;
  const fail = (): never => {
    throw new Error('nested failure');
  };

  describe(`savepoints of ambient ${library.name}`, () => {
    it('commits the other writes when the route catches a unique violation', async () => {
      const app = await anApplication(servers(), library);

      await app.deliver(async () => {
        for (const id of 'aab') await caught(create(app.client, id));
      });

      expect(await app.ids()).toEqual(['a', 'b']);
    });

    it('keeps a write that runs concurrently with a failing nested transaction', async () => {
      const app = await anApplication(servers(), library);

      await app.deliver(async () => {
        const begun = Promise.withResolvers<void>();
        const nested = transaction(app.client, async (tx) => {
          begun.resolve();
          for (const id of 'xyx') await create(tx, id);
        });
        await Promise.all([caught(nested), begun.promise.then(() => create(app.client, 'beside'))]);
      });

      expect(await app.ids()).toEqual(['beside']);
    });

    it('gives random programs the same rows and errors as the unwrapped client', async () => {
      const app = await anApplication(servers(), library);
      const act = async (on: object, what: Action, id: string): Promise<unknown> => {
        if (what === 'throw') fail();
        const query = create(on, what === 'write' ? id : 'taken');
        return what === 'violate and catch' ? caught(query) : query;
      };
      const runBranch = async (client: object, steps: readonly (Action | Action[])[], branch: number) => {
        const errors: unknown[] = [];
        for (const [n, step] of steps.entries()) {
          const ran = Array.isArray(step)
            ? transaction(client, async (tx) => {
                for (const [m, what] of step.entries()) await act(tx, what, `${branch}.${n}.${m}`);
              })
            : act(client, step, `${branch}.${n}`);
          const { name, code } = Object(await caught(ran));
          errors.push({ name, code });
        }
        return errors;
      };
      const takeRows = async () =>
        (await app.pool.query("delete from accounts where id <> 'taken' returning id")).rows.map(({ id }) => id).sort();
      await create(app.client, 'taken');
      let generation = 0;

      await fc.assert(
        fc.asyncProperty(program, async (branches) => {
          const run = (client: object) => Promise.all(branches.map((steps, n) => runBranch(client, steps, n)));
          const expected = ['200 applied', await run(app.unwrapped), await takeRows()];
          let errors: unknown;
          generation += 1;
          const summary = await app.deliver(
            async () => {
              errors = await run(app.client);
            },
            { generation },
          );
          expect([summary, errors, await takeRows()]).toEqual(expected);
        }),
        { numRuns: 40 },
      );
    });

    it('runs a query that uses the ambient client instead of tx inside a nested transaction, even with one connection', async () => {
      const app = await anApplication(servers(), library, { max: 1 });

      await app.deliver(() =>
        transaction(app.client, async (tx) => create(app.client, 'a').then(() => create(tx, 'b'))),
      );

      expect(await app.ids()).toEqual(['a', 'b']);
    });

    it.each([
      ['runs an outside query in the nested transaction that waits for it', () => {}, '200 applied', ['a']],
      ['fails the event if a nested rollback would undo an outside query', fail, '500 rolled-back', []],
    ])('%s', async (_title, then, expected, ids) => {
      const app = await anApplication(servers(), library);

      const summary = await app.deliver(() => {
        const begun = Promise.withResolvers<void>();
        const independent = begun.promise.then(() => create(app.client, 'a'));
        return caught(
          transaction(app.client, () => {
            begun.resolve();
            return independent.then(then);
          }),
        );
      });

      expect([summary, await app.ids()]).toEqual([expected, ids]);
    });

    it('does not interleave concurrent transactions while one of them is idle', async () => {
      const app = await anApplication(servers(), library);
      const steps: string[] = [];
      const work = (id: string) =>
        transaction(app.client, async (tx) => {
          await raw(tx, 'select pg_advisory_xact_lock(1)');
          steps.push('read');
          // Simulate a slow remote call, followed by a helper function that queries through the shared client.
          if (id === 'a') await runSql(servers(), 'select pg_sleep(1.2)').then(() => raw(app.client, 'select 1'));
          await create(tx, id);
          steps.push('write');
        });

      const summary = await app.deliver(() => Promise.all([work('a'), work('b')]));

      expect([summary, steps]).toEqual(['200 applied', ['read', 'write', 'read', 'write']]);
    });

    it('finishes an unawaited transaction that also uses the shared client', async () => {
      const app = await anApplication(servers(), library);

      const summary = await app.deliver(() => {
        void caught(transaction(app.client, async (tx) => create(tx, 'a').then(() => create(app.client, 'b'))));
      });

      expect([summary, await app.ids()]).toEqual(['200 applied', ['a', 'b']]);
    });

    describe.each<[string, (client: object) => Promise<unknown>]>([
      ['an option', (client) => transaction(client, async () => {}, 'serializable')],
      [
        'a statement',
        (client) => transaction(client, async (tx) => raw(tx, 'set transaction isolation level serializable')),
      ],
    ])('when a nested transaction sets its isolation with %s', (_form, nested) => {
      it('fails for a stricter level, even if the route catches the error', async () => {
        const app = await anApplication(servers(), library);
        let error: unknown;

        const summary = await app.deliver(async () => {
          error = await caught(nested(app.client));
        });

        expect(summary).toBe('500 misconfigured isolation');
        expect(String(error)).toContain('`isolation` option');
      });

      it('accepts the level of the isolation option', async () => {
        const app = await anApplication(servers(), library, { isolation: 'serializable' });

        expect(await app.deliver(() => nested(app.client))).toBe('200 applied');
      });
    });
  });
}

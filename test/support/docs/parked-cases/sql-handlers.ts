/** Parked events of SQL handlers. */

import { expect, onTestFinished } from 'vitest';
import { afterCommit, fromPglite, postgres } from '../../../../lambda/postgres.ts';
import { startPglite } from '../../pglite.ts';
import { group } from './case.ts';
import { payAgain } from './traffic.ts';

export const SQL_HANDLERS = group('SQL handlers', (walk) => {
  walk('RetryWroteNothing', 'the marker is set after the commit', async (shop, read) => {
    const pglite = await startPglite();
    onTestFinished(() => pglite.close());
    await pglite.exec('create table payments (id text)');
    const db = postgres(() => fromPglite(pglite));
    await db.override(fromPglite(pglite));
    const redis = new Set<string>();
    const marking = (when: 'before' | 'after') => {
      const paid = db.handler(async ({ id }, work) => {
        if (redis.has(id)) return;
        if (when === 'before') redis.add(id);
        else await afterCommit(() => redis.add(id));
        await work.tx.query('insert into payments values ($1)', [id]);
        if (when === 'before') throw new Error('the mail service is down');
      });
      return shop.deploy({ on: { paid } });
    };
    await marking('before');
    await shop.send('evt_2');
    await shop.wait(1);
    const follow = await read();
    await marking('after');
    redis.delete('evt_2');
    await follow('redrive');
    await payAgain(shop);
    expect((await pglite.query('select id from payments')).rows).toEqual([{ id: 'evt_2' }, { id: 'evt_3' }]);
    return 0;
  });
});

/** Runs the samples of the `ambient` reference, in order, each in a route. */
import { compileFunction } from 'node:vm';
import { expect, it } from 'vitest';
import { afterCommit, fromPg, outsideTransaction, postgres } from '../../../lambda/postgres.ts';
import { textOf } from '../../unit/docs/pages.ts';
import { useServers } from '../support/conformance.ts';
import { anApplication } from './application.ts';
import { PG } from './clients.ts';

const servers = useServers();

it('each sample in the ambient reference produces the data and warnings that the page describes', async () => {
  const app = await anApplication(servers(), PG);
  await app.pool.query("insert into accounts values ('a'); create table sessions as select 'old' as token");
  const cache = new Set(['plans']);
  const names = {
    pool: app.client,
    cache,
    refreshToken: () => 'new',
    afterCommit,
    outsideTransaction,
    postgres,
    fromPg,
  };
  const results: unknown[] = [];

  const [, section = ''] = textOf('docs/reference/database-clients.md').split('\n## `ambient` and `db.route`\n');

  for (const [, code] of section.matchAll(/```js\n(.+?)```/gs)) {
    await app.pool.query("update accounts set plan = 'free'");
    const run = compileFunction(`return (async () => { ${code} })()`, Object.keys(names));
    const summary = await app.deliver(() => run(...Object.values(names)), { key: String(results.length) });
    const [{ plan, token }] = (await app.pool.query('select plan, token from accounts, sessions')).rows;
    results.push([summary, plan, token, ...app.warnings()].join(' '));
  }

  expect(cache.size).toBe(0);
  expect(results).toEqual([
    '200 applied pro old',
    '200 applied free new',
    '200 applied pro new',
    '200 applied pro new changed-semantics',
    '200 applied a new changed-semantics',
    '200 applied free new',
  ]);
});

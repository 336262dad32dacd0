/**
 * The `db.route` budgets, on a real PostgreSQL server. `node test/tools/bench/route.ts` prints the rows. It needs its
 * own process, because other measurements would add to the heap.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Pool } from 'pg';
import { intercept } from '../../../lambda/extensions/postgres/adapters/intercept.ts';
import { ambient, fromPg, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { aForwardedRequest, SECRET, summaryOf } from '../../support/postgres/ambient/forwarded.ts';
import { hasServers, startServers, urlOf } from '../../support/postgres/servers.ts';
import { printHeading, printRow, type Row } from './budget.ts';
import { sized } from './smallest.ts';

const CREDIT = 'update accounts set balance = balance + 1';
const NOT_COUNTED = /^(begin|set local|savepoint|release|commit|rollback)/;

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

async function measure(pool: Pool): Promise<readonly Row[]> {
  let statements = 0;
  let roundTrips = 0;
  pool.on('connect', (client) =>
    intercept(client, 'query', (send, [text]) => {
      roundTrips += 1;
      statements += String(text)
        .split('; ')
        .filter((each) => each !== CREDIT && !NOT_COUNTED.test(each)).length;
      return send();
    }),
  );
  await pool.query(`${schemaSql()} create table accounts as select 0 as balance`);
  const route = postgres(() => fromPg(pool)).route(() => pool.query(CREDIT).then(() => new Response()), {
    secret: SECRET,
  });
  const tenQueries = async (): Promise<Response> => {
    for (let n = 0; n < 10; n += 1) await pool.query(CREDIT);
    return new Response();
  };
  roundTrips = 0;
  await postgres(() => fromPg(pool)).route(tenQueries, { secret: SECRET })(aForwardedRequest({ key: 'shop#ten' }));
  const tenQueryTrips = roundTrips;
  const most = { plain: 0, serialized: 0 };
  let sent = 0;
  const heapAfter = async (requests: number): Promise<number> => {
    for (; sent < requests; sent += 1) {
      const kind = sent % 3 === 0 ? 'serialized' : 'plain';
      const lock = kind === 'serialized' ? { key: `lock:${sent}`, epoch: 1 } : undefined;
      statements = 0;
      const summary = summaryOf(await route(aForwardedRequest({ key: `shop#${sent}`, lock })));
      if (summary !== '200 applied') throw new Error(`unexpected response: ${summary}`);
      most[kind] = Math.max(most[kind], statements);
    }
    // Collect garbage several times, because requests are freed by finalizers, which run only between collections.
    for (let n = 0; n < 5; n += 1) await pool.query('select').then(() => collectGarbage());
    return process.memoryUsage().heapUsed;
  };
  const [early, late] = [await heapAfter(sized(1000)), await heapAfter(sized(10_000))];
  return [
    ['most statements added, without / with `serialize`', '≤ 2 / ≤ 3', `${most.plain} / ${most.serialized}`],
    ['all round trips for a route with ten queries', '≤ 24', String(tenQueryTrips)],
    ['heap after 10,000 ÷ 1,000 requests', '≤ 1.2', (late / early).toFixed(2), 'varies'],
  ];
}

if (hasServers()) {
  const servers = await startServers();
  const pool = ambient(new Pool({ connectionString: urlOf(servers.port), max: 1 }));
  const rows = await measure(pool).finally(() => pool.end().then(servers.close));
  printHeading('`db.route`');
  for (const row of rows) printRow(row);
} else console.log('\n`db.route` was not measured: install postgresql and pgbouncer.');

import { expect, it } from 'vitest';
import { intercept } from '../../../../lambda/extensions/postgres/adapters/intercept.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import type { Servers } from '../../../support/postgres/servers.ts';

const TIMEOUTS = ['lock_timeout', 'statement_timeout', 'idle_in_transaction_session_timeout'];
const COUNT_TIMEOUTS = `(select count(*) from pg_settings where name in ('${TIMEOUTS.join("', '")}') and setting <> '0')`;

/** Tests what a library sends for a wrapped route, on a `pg` pool. */
export function describeRoundTrips<Client extends Tx & object, Tx>(
  servers: () => Servers,
  library: SharedClient<Client, Tx>,
): void {
  it(`a route with ten queries takes 24 round trips with ${library.name}`, async () => {
    const { pool, client, deliver } = await anApplication(servers(), library);
    let roundTrips = 0;
    pool.on('connect', (connection) => intercept(connection, 'query', (send) => ++roundTrips && send()));

    const summary = await deliver(async () => {
      for (let n = 0; n < 10; n += 1) await library.create(client, `a${n}`);
    });

    expect([summary, roundTrips]).toEqual(['200 applied', 24]);
  });

  it(`the event's timeouts and isolation level apply to no later transaction of ${library.name}`, async () => {
    const { client, deliver, ids } = await anApplication(servers(), library, { max: 1, isolation: 'serializable' });
    const saveSettings = (on: Tx) =>
      library.raw(
        on,
        `insert into accounts select current_setting('transaction_isolation') || ' ' || ${COUNT_TIMEOUTS}`,
      );

    await deliver(() => saveSettings(client));
    await library.transaction(client, async (tx) => saveSettings(tx));

    expect(await ids()).toEqual(['read committed 0', 'serializable 3']);
  });
}

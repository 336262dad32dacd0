/** `events erase --complete` with a SQL handler. */
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { ANN, anUntaggedMailer, ERASE_ANN } from '../../support/history/a-buyer.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

it('discards an event that committed before a crash only with --possibly-applied', async () => {
  await resetDatabase(servers());
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  const paid = postgres(() => fromPg(pool)).handler(async (_event, work) => void work.emit('receipt', { to: ANN }));
  const m = await anUntaggedMailer();
  m.release('sql', { on: { paid }, process: 'queued' });
  await m.buy('e1');
  const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
  m.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: denied } : undefined));
  await m.work();
  m.stage.intercept(undefined);
  m.clock.advance(300_000);
  expect(await runSql(servers(), 'select key from oncehook.oncehook_events')).toContainEqual({ key: 'ledger#e1' });

  expect(await m.run(ERASE_ANN)).toMatchObject({ code: 1, notes: expect.stringContaining('--possibly-applied') });
  const { code, notes } = await m.run(`${ERASE_ANN} --possibly-applied`);
  await m.recover({ on: { paid } });

  expect([code, notes]).toEqual([0, expect.stringContaining('oncehook_events')]);
  expect([await m.placesOf(ANN), m.api.mailed]).toEqual([[], []]);
});

/**
 * Records a release's SQL tables, route records, history records and exported events by running its own code.
 *
 *     node test/compat/stored/record.ts SHAPE CHECKOUT
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { PGlite } from '@electric-sql/pglite';
import type * as Postgres from '../../../lambda/postgres.ts';
import type * as History from '../../support/history/test-system.ts';
import { encodeDump, FIXTURES } from '../../support/releases/fixtures.ts';
import { loaderOf } from '../../support/releases/load-release.ts';
import { startApplication } from './route-scenario.ts';
import { createSqlSender } from './scenario.ts';

const [shape, checkout] = process.argv.slice(2);
assert(shape !== undefined && checkout !== undefined, 'Usage: record.ts SHAPE CHECKOUT');

const load = loaderOf(checkout);

function write(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(join(FIXTURES, path)), { recursive: true });
  writeFileSync(join(FIXTURES, path), content);
}

async function dumpRows(pglite: PGlite): Promise<readonly string[]> {
  const statements = [];
  for (const table of ['events', 'names', 'sequences'].map((name) => `oncehook.oncehook_${name}`)) {
    const { rows } = await pglite.query<{ json: string }>(`select row_to_json(t)::text as json from ${table} t`);
    for (const { json } of rows) {
      statements.push(`insert into ${table} select * from json_populate_record(null::${table}, $$${json}$$);`);
    }
  }
  return statements;
}

async function recordSql(): Promise<void> {
  const entry: typeof Postgres = await load('lambda/postgres.ts');
  const stage = await (await load('test/support/dynamodb-stage.ts')).createMemoryStage();
  const protocol = (await load('test/support/protocol.ts')).createProtocol(stage);
  const pglite = new PGlite();
  const statements = [entry.schemaSql(), 'create table applied (id text);'];
  await pglite.exec(statements.join('\n'));
  const send = createSqlSender(entry, pglite, protocol);

  assert.equal(await send('a', 'ordered', 'a\\b\0', { version: 5 }), 'processed');
  assert.equal(await send('a', 'scoped', 'scoped', { version: 5, scope: 'billing' }), 'processed');
  assert.equal(await send('a', 'named', 'named', { version: 5, name: 'change-5' }), 'processed');
  // This attempt stops between the PostgreSQL commit and the DynamoDB commit.
  await new Promise<void>((stop) => {
    const hang = () => ({ wait: new Promise(() => stop()) });
    stage.intercept(({ name }: { name: string }) => (name === 'TransactWriteItemsCommand' ? hang() : undefined));
    void send('a', 'crashed', 'crashed', { version: 1 });
  });

  statements.push(...(await dumpRows(pglite)));
  write(`postgres/${shape}/tables.sql`, `${statements.join('\n')}\n`);
  write(`postgres/${shape}/inbox.json`, encodeDump(await stage.items('inbox')));
  await pglite.close();
}

async function recordHistory(): Promise<void> {
  const { createTestSystem, noise, HISTORY_QUEUE }: typeof History = await load('test/support/history/test-system.ts');
  const h = await createTestSystem();
  await h.deliver('processed', 'paid', { note: 'grüß 🎁' });
  await h.deliver('large', 'paid', { note: noise(40_000) });
  await h.deliver('ignored', 'new');
  await h.deliver('parked', 'broken');
  await h.deliver('discarded', 'broken');
  await h.deliver('erased');
  await h.deliverBatch(['first', 'second'].map((id) => ({ id, type: 'paid', customer: 'cus_8' })));
  await h.workAll();
  await h.run('dlq discard --id discarded --reason test --by operator --yes');
  await h.run('events erase shop erased --reason test --by operator --yes');
  await h.deliver('queued', 'paid', {}, 'queued');

  const events = [];
  for (const { source, eventId } of await h.json('events list')) {
    const show = `events show ${source} ${eventId}`;
    const { body } = await h.run(`${show} --body`);
    events.push({ detail: (await h.json(show))[0], bodyHash: hash('sha256', body) });
  }
  await h.run('events export shop processed');
  await h.run('events export batch second');
  assert.equal(h.files.size, 2);
  for (const [name, bytes] of h.files) write(`exports/${shape}/${basename(name)}`, bytes);

  h.setOutage(true);
  await h.deliver('unwritten');
  h.setOutage(false);
  const dump = {
    now: h.clock.now(),
    events,
    records: await h.items(),
    inbox: await h.stage.items('inbox'),
    objects: [...h.stored],
    writes: h.queues.messages(HISTORY_QUEUE).map(({ body }) => body),
  };
  write(`history/${shape}.json`, encodeDump(dump));
}

async function recordRoutes(): Promise<void> {
  const { createTestSystem }: typeof History = await load('test/support/history/test-system.ts');
  const entry: typeof Postgres = await load('lambda/postgres.ts');
  await using pglite = new PGlite();
  await pglite.exec(entry.schemaSql());
  await using app = await startApplication(await load('lambda/oncehook.ts'), entry, pglite);
  const [other, h] = [
    await createTestSystem({ sources: app.sources }),
    await createTestSystem({ sources: app.sources }),
  ];
  // The route prunes its records by the real time.
  for (const { clock } of [other, h]) clock.advance(Date.now() - clock.now());
  h.setRelease('v1');

  // Another receiver has applied a newer event, so event 5 is out of order.
  await other.deliver('9', 'ordered', {}, 'app');
  await other.workAll();
  const shown = [];
  for (const [id, type] of Object.entries({ 5: 'ordered', idle: 'idle', late: 'late' })) {
    await h.deliver(id, type, {}, 'app');
    await h.workAll();
    h.clock.advance(60_000);
    await h.workAll();
    shown.push(...(await h.json(`events show app ${id}`)));
  }
  // These events commit to PostgreSQL, but cannot be marked in DynamoDB. The release marks the first one later.
  const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
  async function commitOnly(id: string): Promise<void> {
    h.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: denied } : undefined));
    await h.deliver(id, 'paid', {}, 'sql');
    h.stage.intercept(undefined);
  }
  await commitOnly('marked');
  h.clock.advance(60_000);
  await h.workAll();
  shown.push(...(await h.json('events show sql marked')));
  const committedAt = h.clock.now() + 1000;
  await commitOnly('unmarked');

  const sql = [entry.schemaSql(), ...(await dumpRows(pglite))].join('\n');
  const tables = { inbox: await h.items('inbox'), history: await h.items() };
  write(`routes/${shape}.json`, encodeDump({ committedAt, sql, tables, shown }));
}

await recordSql();
await recordHistory();
await recordRoutes();

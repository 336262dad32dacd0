/** Runs the current code on the SQL tables, history records and exported events that `record.ts` recorded. */
import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { PGlite } from '@electric-sql/pglite';
import { afterAll, describe, expect, it } from 'vitest';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import * as entry from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createProtocol } from '../../support/protocol.ts';
import { aHistory, HISTORY_QUEUE } from '../../unit/history/a-history.ts';
import { SHOP } from '../../unit/receive/a-receiver.ts';
import { createSqlSender, decodeDump } from './scenario.ts';

const pglite = new PGlite();
afterAll(() => pglite.close());

describe.each(['0daabcc', '3031d77', 'a26802f7'])('data stored by %s', (release) => {
  const folder = join(import.meta.dirname, '../fixtures', release);
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');

  async function openSql() {
    await pglite.exec(`drop schema if exists oncehook cascade; drop table if exists applied; ${read('postgres.sql')}`);
    const stage = await createMemoryStage();
    for (const row of decodeDump(read('postgres-inbox.json'))) await stage.put('inbox', row);
    const protocol = createProtocol(stage);
    protocol.clock.advance(60_000);
    return { stage, send: createSqlSender(entry, pglite, protocol) };
  }

  async function openHistory() {
    const { now, events, records, inbox, objects, writes } = decodeDump(read('history.json'));
    const h = await aHistory();
    h.clock.advance(now - h.clock.now() + 1000);
    for (const Item of records)
      await h.stage.client.send(new PutItemCommand({ TableName: HISTORY_CONFIG.table, Item }));
    for (const row of inbox) await h.stage.put('inbox', row);
    for (const [key, bytes] of objects) h.stored.set(key, bytes);
    for (const write of writes) h.queues.put(HISTORY_QUEUE, write);
    return { ...h, events };
  }

  it('finishes a committed SQL event from its record, without a migration', async () => {
    const { send, stage } = await openSql();

    expect(await send('a', 'crashed', 'crashed', { version: 1 })).toBe('processed');

    expect((await pglite.query('table applied')).rows).toEqual([]);
    expect(await stage.items('outbox')).toMatchObject([
      { id: 'a#crashed#1', payload: '{"eventId":"crashed","amount":18446744073709551616}' },
    ]);
    expect(await stage.items('inbox')).toContainEqual(expect.objectContaining({ result: { version: 1 } }));
  });

  it('still supersedes older events and detects twins from its PostgreSQL rows', async () => {
    const { send } = await openSql();

    expect(await send('a', 'older', 'a\\b\0', { version: 4 })).toBe('superseded');
    expect(await send('a', 'newer', 'a\\b\0', { version: 6 })).toBe('processed');
    expect(await send('b', 'scoped', 'scoped', { version: 4, scope: 'billing' })).toBe('superseded');
    expect(await send('b', 'twin', 'named', { version: 5, name: 'change-5' })).toBe('duplicate');
    expect(await send('b', 'older', 'named', { version: 4, name: 'change-4' })).toBe('superseded');
  });

  it('lists and shows every history record and payload as the release did', async () => {
    const h = await openHistory();

    expect(await h.json('events list')).toHaveLength(9);
    expect(await h.json('events list --tag cus_8')).toHaveLength(2);
    for (const { detail, bodyHash } of h.events) {
      const show = `events show ${detail.source} ${detail.eventId}`;
      expect(await h.json(show)).toMatchObject([detail]);
      expect(hash('sha256', (await h.run(`${show} --body`)).body)).toBe(bodyHash);
      expect(await h.json(`events list --status ${detail.status}`)).toContainEqual(
        expect.objectContaining({ key: detail.key }),
      );
    }
  });

  it.each([
    ['events backfill --type new --yes', 'ignored'],
    ['events replay shop large --reason test --yes', 'large'],
    ['dlq redrive --all', 'parked'],
  ])('applies an event from its history record with %s', async (command, eventId) => {
    const h = await openHistory();
    h.deploy('new', 'broken');

    await h.run(command);
    await h.workAll();

    expect(h.finalOutcomes()).toEqual([{ eventId, kind: 'processed' }]);
  });

  it('explains that the emulator does not keep a large payload between runs', async () => {
    const h = await openHistory();
    h.deployment.isLocal = true;
    h.stored.clear();

    expect((await h.run('events show shop large --body')).notes).toContain('does not keep S3 objects between runs');
  });

  it('includes a queued history write, which the current worker completes', async () => {
    const h = await openHistory();

    await h.workAll(HISTORY_QUEUE);

    expect((await h.run('events show shop unwritten --body')).body).toContain('"id":"unwritten"');
  });

  it('includes exported events that testReceiver can still send', async () => {
    const bodies: unknown[] = [];
    const on: Record<string, Handler> = { paid: async ({ body }) => void bodies.push(body) };
    const sources = defineSources({
      shop: { provider: hmac(SHOP), on },
      batch: { provider: hmac({ ...SHOP, batch: '$' }), on },
    });
    await using receiver = await testReceiver({ sources, redirectSdk: false });

    for (const file of globSync('exports/*', { cwd: folder }).sort()) {
      const fixture = JSON.parse(read(file));
      await receiver.send(fixture.source, fixture);
      await receiver.drain();
    }

    expect(bodies).toMatchObject([{ id: 'first' }, { id: 'second' }, { id: 'processed', note: 'grüß 🎁' }]);
  });
});

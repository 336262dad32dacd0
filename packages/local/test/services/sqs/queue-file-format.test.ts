/** These tests fail if an upgrade of fauxqs changes the stored format, or a private member that the emulator uses. */
import { copyFileSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { PersistenceManager } from '../../../../../node_modules/fauxqs/dist/persistence.js';
import { SqsQueue, SqsStore } from '../../../../../node_modules/fauxqs/dist/sqs/sqsStore.js';

const RECORDINGS = join(import.meta.dirname, '../../../../../test/golden/data-folder');

function aFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function aNewFile(): PersistenceManager {
  const persistence = new PersistenceManager(aFolder());
  onTestFinished(() => persistence.close());
  return persistence;
}

const formatOf = (database: DatabaseSync) => ({
  ...database.prepare('PRAGMA user_version').get(),
  schema: database.prepare('SELECT name, sql FROM sqlite_schema ORDER BY name').all(),
});

// A new schema needs a migration, which `data-queues.slow.test.ts` tests on the older recordings, and a new recording.
it('creates the schema of the latest recorded file', () => {
  const files = globSync('*/data/fauxqs.db', { cwd: RECORDINGS }).toSorted(
    new Intl.Collator('en', { numeric: true }).compare,
  );
  const copy = join(aFolder(), 'copy');
  copyFileSync(join(RECORDINGS, files.at(-1) ?? ''), copy);
  const recorded = new DatabaseSync(copy);
  onTestFinished(() => recorded.close());

  expect(formatOf(aNewFile()['db'])).toEqual(formatOf(recorded));
});

it('has only prepared statements in `stmts`, and the parameters of `updateMessageInflight` in the known order', () => {
  const statements = aNewFile()['stmts'];

  expect(Object.values(statements).filter((each) => !(each instanceof StatementSync))).toEqual([]);
  expect(statements.updateMessageInflight.sourceSQL.match(/\w+(?= = \?)/g)).toEqual([
    'receipt_handle',
    'visibility_deadline',
    'approximate_receive_count',
    'approximate_first_receive_timestamp',
    'message_id',
  ]);
});

it('restores messages with `loadSqsMessages`, except those of a `transaction` that threw', () => {
  const persistence = aNewFile();
  const queue = new SqsQueue('work', '', '');
  persistence.insertQueue(queue);
  const insert = (body: string) => persistence.insertMessage('work', SqsStore.createMessage(body));
  persistence['transaction'](() => insert('committed'));
  const fail = () => {
    insert('undone');
    throw new Error('failed');
  };
  expect(() => persistence['transaction'](fail)).toThrow('failed');

  persistence['loadSqsMessages'](queue);

  expect(queue.messages).toMatchObject([{ body: 'committed' }]);
});

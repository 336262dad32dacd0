/** Runs Drizzle Kit on `stripe-postgres`, and on an application that shares its database. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { textOf } from '../../support/docs/pages.ts';
import { shell } from '../../support/packages/shell.ts';
import { codeOfTemplate } from '../../support/payments/template.ts';
import { runSql } from '../../support/postgres/fixture.ts';
import { startServers, urlOf } from '../../support/postgres/servers.ts';

const TEMPLATE = 'examples/stripe-postgres';
const README = textOf(`${TEMPLATE}/README.md`);

const folder = mkdtempSync(join(tmpdir(), 'oncehook-drizzle-kit-'));
const run = (command: string): Promise<string> => shell(`${command} 2>&1`, folder);
const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);

beforeAll(async () => {
  const { pg, 'drizzle-orm': orm } = JSON.parse(textOf(`${TEMPLATE}/package.json`)).dependencies;
  for (const [file, text] of Object.entries(codeOfTemplate('stripe-postgres'))) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    write(file, text);
  }
  write('package.json', JSON.stringify({ type: 'module', dependencies: { pg, 'drizzle-orm': orm } }));
  await run('npm install --ignore-scripts drizzle-kit');
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it("the README's generate command finds that the migrations match the schema", async () => {
  const [generate = ''] = /npx drizzle-kit generate[^`]+/.exec(README) ?? [];

  expect(await run(generate)).toContain('No schema changes');
});

it("a push with the README's filter creates the application's table, and leaves the ledger alone", async () => {
  const database = await startServers();
  onTestFinished(database.close);
  const url = urlOf(database.port);
  const [filter] = /schemaFilter: [^`]+/.exec(README) ?? [''];
  const columns = () =>
    runSql(
      database,
      `select table_name, column_name, column_default, is_identity from information_schema.columns
      where table_schema in ('ledger', 'oncehook', 'drizzle') order by 1, 2`,
    );
  await run(`DATABASE_URL='${url}' node bin/migrate.ts`);
  const before = await columns();
  write(
    'application.ts',
    `import { pgTable, serial } from 'drizzle-orm/pg-core';
     export const users = pgTable('users', { id: serial().primaryKey() });`,
  );
  write(
    'application.config.ts',
    `export default { dialect: 'postgresql', schema: 'application.ts', dbCredentials: { url: '${url}' }, ${filter} };`,
  );
  const push = () => run('npx drizzle-kit push --force --config application.config.ts');

  expect(await push()).toContain('Changes applied');
  expect(await push()).toContain('No changes detected');

  expect(await columns()).toEqual(before);
  expect(await runSql(database, 'table users')).toEqual([]);
  const receipt =
    "insert into ledger.receipts (account_id, session_id, credits) values ('ada', 'cs_1', 5) returning id";
  expect(await runSql(database, receipt)).toEqual([{ id: 1 }]);
});

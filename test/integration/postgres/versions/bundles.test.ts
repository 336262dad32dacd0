/**
 * Runs each documented client as a SQL handler in the bundle that is deployed, away from any `node_modules`. The code
 * and options are read from the manual. All clients share one bundle, because bundling is the expensive part.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Pool } from 'pg';
import { beforeAll, expect, it } from 'vitest';
import { bundleFunctions } from '../../../../lib/bundling/bundle.ts';
import { blocksOf, root, textOf } from '../../../support/docs/pages.ts';
import { runSample } from '../../../support/docs/run-sample.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { deliverTo, PROVIDER } from '../../../support/postgres/deployed-function.ts';
import { resetDatabase, runSql } from '../../../support/postgres/fixture.ts';
import { recipesFor } from '../../../support/postgres/guide.ts';
import { urlOf } from '../../../support/postgres/servers.ts';
import { setup as buildRuntime } from '../../../support/runtime-setup.ts';

const servers = useServers();

/** The example of an adapter in the API reference. */
function exampleOf(adapter: string): string {
  const example = blocksOf('docs/reference/api/oncehook-postgres.md').find(({ code }) =>
    code.startsWith(`${adapter}(`),
  );
  return `const db = postgres(() => ${example?.code.replace('<Tables>', '')});`;
}

const [KNEX = '', KNEX_3_1 = '', KNEX_BUNDLING] = recipesFor('Knex');
const [SEQUELIZE_POOL, , SEQUELIZE_HANDLER, SEQUELIZE_BUNDLING] = recipesFor('Sequelize');
const [POSTGRES_JS = ''] = recipesFor('postgres.js');

const [OLDEST, OTHERS] = ['test/integration/postgres/versions/oldest', 'test/integration/postgres/versions/others'];
const PG = "import pg, { Pool } from 'pg';";
const ACCOUNTS = `import { pgTable, text } from 'drizzle-orm/pg-core';
  const schema = { accounts: pgTable('accounts', { id: text('id') }) };`;

interface Client {
  /** The folder whose `node_modules` it uses. */
  readonly folder: string;
  /** Code that defines `db`. */
  readonly code: string;
  /** An expression that inserts the account `id`, with the transaction `tx`. */
  readonly insert: string;
}

const postgresJs = (folder: string): Client => ({
  folder,
  code: `import postgresJs from 'postgres'; const url = connectionString; ${exampleOf('fromPostgresJs')}`,
  insert: `tx\`insert into accounts \${tx({ id })}\``,
});

const prisma = (folder: string): Client => ({
  folder,
  code: `import { PrismaPg } from '@prisma/adapter-pg'; import { PrismaClient } from '${join(root, folder, 'generated/client.ts')}';
    ${exampleOf('fromPrisma')}`,
  insert: 'tx.account.create({ data: { id } })',
});

const knex = (folder: string, recipe: string): Client => ({
  folder,
  code: `${PG} import Knex from 'knex'; ${recipe}`,
  insert: "knex('accounts').insert({ id })",
});

const CLIENTS: Readonly<Record<string, Client>> = {
  pg: {
    folder: '.',
    code: PG + exampleOf('fromPg'),
    insert: "tx.query('insert into accounts (id) values ($1)', [id])",
  },
  drizzle: {
    folder: '.',
    code: `${PG} import { drizzle } from 'drizzle-orm/node-postgres'; ${ACCOUNTS} ${exampleOf('fromDrizzle')}`,
    insert: 'tx.insert(schema.accounts).values({ id })',
  },
  kysely: {
    folder: '.',
    code: `${PG} import { Kysely, PostgresDialect } from 'kysely';
      const pool = new Pool({ connectionString }); ${exampleOf('fromKysely')}`,
    insert: "tx.insertInto('accounts').values({ id }).execute()",
  },
  'postgres-js-3': postgresJs(OLDEST),
  'postgres-js-4': postgresJs(OTHERS),
  'drizzle-postgres-js': {
    folder: OTHERS,
    code: `import postgresJs from 'postgres'; import { drizzle } from 'drizzle-orm/postgres-js'; ${ACCOUNTS}
      ${POSTGRES_JS.replace('fromPostgresJs(sql)', 'fromDrizzle(drizzle(sql))')}`,
    insert: 'tx.insert(schema.accounts).values({ id })',
  },
  'prisma-7': prisma('test/integration/postgres/prisma'),
  'prisma-6': prisma(OTHERS),
  'knex-3-3': knex(OTHERS, KNEX),
  'knex-3-1': knex(OLDEST, KNEX.split('\n').with(1, KNEX_3_1).join('\n')),
  sequelize: {
    folder: OTHERS,
    code: `${PG} import { Sequelize } from 'sequelize'; ${SEQUELIZE_POOL} ${SEQUELIZE_HANDLER}`,
    insert: `sequelize.query("insert into accounts (id) select $1 where current_setting('TimeZone') = 'UTC'", { bind: [id] })`,
  },
};
const sources = Object.keys(CLIENTS);

const moduleOf = ({ code, insert }: Client): string => `
  import { hmac, secret } from 'oncehook';
  import { ambient, fromDrizzle, fromKysely, fromPg, fromPostgresJs, fromPrisma, postgres } from 'oncehook/postgres';
  const connectionString = process.env.DATABASE_URL;
  ${code}
  const handle = db.handler(async (event, { tx }) => {
    const id = event.source + ' ' + event.id;
    await ${insert};
    if (event.id === 'fails') throw new Error('declined');
  });
  export default { provider: ${PROVIDER}, onFailure: 'ask-provider', on: { '*': handle } };`;

let receive: string;

beforeAll(() => {
  const project = mkdtempSync(join(tmpdir(), 'oncehook-bundles-'));
  for (const [name, client] of Object.entries(CLIENTS)) {
    mkdirSync(join(project, name));
    symlinkSync(join(root, client.folder, 'node_modules'), join(project, name, 'node_modules'));
    writeFileSync(join(project, name, 'source.mjs'), moduleOf(client));
  }
  const entry = join(project, 'webhooks.mjs');
  writeFileSync(
    entry,
    `import { defineSources } from 'oncehook';
    ${sources.map((name, n) => `import source${n} from './${name}/source.mjs';`).join('\n')}
    export const sources = defineSources({ ${sources.map((name, n) => `'${name}': source${n}`)} });`,
  );
  const externalModules = [KNEX_BUNDLING, SEQUELIZE_BUNDLING].flatMap(
    (props) => runSample(`export default { ${props} }`).default.bundling.externalModules,
  );
  buildRuntime();
  const { bundles } = bundleFunctions({
    entry,
    runtime: join(root, 'dist/runtime'),
    outdir: join(project, 'functions'),
    bundling: { externalModules, sourceMap: false },
    environment: { DATABASE_URL: urlOf(servers().port) },
  });
  receive = join(bundles, 'receive');
  return () => rmSync(project, { recursive: true });
});

it("the client of Prisma 6 is generated with the manual's options", () => {
  const generator = blocksOf('docs/reference/database-clients.md').find(({ language }) => language === 'prisma');

  expect(textOf(`${OTHERS}/schema.prisma`)).toContain(generator?.code);
});

/** Makes PgBouncer open several server connections, as other traffic would. It then uses them in turn. */
async function fillPooler(): Promise<void> {
  const pool = new Pool({ connectionString: urlOf(servers().poolerPort) });
  const clients = await Promise.all([1, 2, 3].map(() => pool.connect()));
  for (const statement of ['begin', 'commit']) for (const client of clients) await client.query(statement);
  for (const client of clients) client.release();
  await pool.end();
}

it.each([
  ['directly', 'port'],
  ['through PgBouncer', 'poolerPort'],
] as const)('each client commits events at their first attempt and rolls back a failure, %s', async (_route, port) => {
  await resetDatabase(servers());
  await runSql(servers(), "alter database postgres set timezone = 'Asia/Tokyo'");
  await fillPooler();
  const ids = ['1', '2', '3', '4'];
  const bodies = [...ids, 'fails'].map((id) => ({ id }));

  const lines = await deliverTo(receive, { sources, bodies, databaseUrl: urlOf(servers()[port]) });

  const problems = lines.filter(({ message, outcome, warnings }) => message && (outcome !== 'processed' || warnings));
  expect(problems.map(({ source, errorMessage, message }) => `${source}: ${errorMessage ?? message}`)).toEqual(
    sources.map((source) => `${source}: declined`),
  );
  expect((await runSql(servers(), 'select id from accounts')).map(({ id }) => id).toSorted()).toEqual(
    sources.flatMap((source) => ids.map((id) => `${source} ${id}`)).toSorted(),
  );
});

/** The errors for clients that Oncehook does not support. They never quote the value, which may be a database URL. */

import { memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { markAdapted } from '../transaction/adapted-clients.ts';

/** The error for a client of a database other than PostgreSQL. */
export const otherDatabase = (client: string): UserError =>
  new UserError(
    `Oncehook does not support ${client}: its transactions need PostgreSQL. Use forward without db.route, which delivers each event at least once.`,
  );

const has = (client: unknown, ...members: readonly string[]): boolean =>
  members.every((member) => memberAt(client, member) !== undefined);

/** The libraries that join through a pool, by a recipe in the manual. */
const RECIPES = [
  { name: 'Knex', members: ['queryBuilder', 'client'], dialectAt: ['client', 'dialect'] },
  { name: 'Sequelize', members: ['connectionManager', 'modelManager'], dialectAt: ['options', 'dialect'] },
];

/** Returns the error for a value that `usage` does not accept. It names the library and its alternative, if they are known. */
export function unsupportedClient(client: unknown, usage: string): UserError {
  const refuse = (name: string, alternative: string) =>
    new UserError(`${usage}. It does not support ${name}. ${alternative}`);
  if (has(client, 'getConnection', 'escapeId')) return otherDatabase('mysql2');
  const dialect = otherDialectOf(memberAt(client, 'dialect', 'constructor', Symbol.for('drizzle:entityKind')));
  if (dialect !== undefined) return otherDatabase(`Drizzle with the ${dialect} dialect`);
  if (has(client, 'unsafe', 'begin', 'options')) return new UserError(`${usage}. For postgres.js, use fromPostgresJs.`);
  if (typeof client === 'function' && has(client, 'transaction') && !has(client, 'queryBuilder')) {
    return refuse(
      "Neon's HTTP driver",
      'Use the Pool of @neondatabase/serverless, which has interactive transactions.',
    );
  }
  if (has(client, 'connectionParameters')) return refuse('a single pg Client', 'Use a pg Pool.');
  const recipe = RECIPES.find(({ members }) => has(client, ...members));
  if (recipe !== undefined) {
    const { name, dialectAt } = recipe;
    const other = otherDialectOf(memberAt(client, ...dialectAt));
    if (other !== undefined) return otherDatabase(`${name} with the ${other} dialect`);
    return refuse(
      `${name} directly`,
      `Make ${name} take its connections from an ambient pg Pool, and pass that pool to fromPg. If ${name} keeps its own pool, no write joins the transaction. See docs/reference/database-clients.md#${name.toLowerCase()}.`,
    );
  }
  if (has(client, 'createQueryRunner')) {
    return refuse(
      'a TypeORM DataSource directly',
      'Wrap its pool after initialize(): dataSource.driver.master = ambient(dataSource.driver.master). Pass that pool to fromPg.',
    );
  }
  const name = typeof client === 'object' ? memberAt(client, 'constructor', 'name') : undefined;
  return new UserError(typeof name === 'string' && name !== 'Object' ? `${usage} (received ${name})` : usage);
}

/** Accepts the client of a new adapter. @throws UserError unless `client` has `member`. */
export function requireClient(client: unknown, member: string, usage: string): void {
  if (typeof client !== 'object' || client === null || !(member in client)) throw unsupportedClient(client, usage);
  markAdapted(client);
}

/** @throws UserError if `className`, the name of a library's dialect class, belongs to another database. */
export function requirePostgresDialect(library: string, className: unknown): void {
  const dialect = otherDialectOf(className);
  if (dialect !== undefined) throw otherDatabase(`${library} with the ${dialect} dialect`);
}

const otherDialectOf = (className: unknown): string | undefined =>
  /^(mysql|sqlite|mssql|singlestore)/.exec(String(className).toLowerCase())?.[0];

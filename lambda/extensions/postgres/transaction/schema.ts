import { UserError } from '../../../core/user-error.ts';

/** The version of the tables below. Raise it with every change, and append statements that migrate older versions. */
export const SCHEMA_VERSION = 1;

/** The PostgreSQL schema that holds Oncehook's tables unless the user names another. */
export const DEFAULT_SCHEMA = 'oncehook';

/**
 * Quotes a schema name for use in statements.
 *
 * @throws UserError for a name that PostgreSQL would truncate, fold or reserve.
 * @see https://www.postgresql.org/docs/current/sql-syntax-lexical.html#SQL-SYNTAX-IDENTIFIERS
 */
export function quoteSchema(name: string): string {
  if (/^(?!pg_)[a-z_][a-z0-9_]{0,62}$/.test(name)) return `"${name}"`;
  throw new UserError(
    'Invalid PostgreSQL schema name. Use 1 to 63 lowercase letters, digits and underscores, not starting with a digit or pg_.',
  );
}

/** The idempotent DDL, one statement per entry. Table names have a prefix so that they can share the user's schema. */
export function buildSchemaStatements(name: string): readonly string[] {
  const schema = quoteSchema(name);
  return [
    `create schema if not exists ${schema}`,
    `create table if not exists ${schema}.oncehook_versions (
  version integer primary key
)`,
    `create table if not exists ${schema}.oncehook_events (
  key text collate "C" primary key,
  generation bigint not null,
  expires_at timestamptz,
  processed_at timestamptz,
  output text
)`,
    `create index if not exists oncehook_events_expires_at on ${schema}.oncehook_events (expires_at)`,
    `create table if not exists ${schema}.oncehook_names (
  key text collate "C" primary key,
  applied_as text collate "C" not null references ${schema}.oncehook_events on delete cascade
)`,
    `create index if not exists oncehook_names_applied_as on ${schema}.oncehook_names (applied_as)`,
    `create table if not exists ${schema}.oncehook_sequences (
  key text collate "C" primary key,
  sequence numeric(38) not null,
  holder text not null
)`,
    `insert into ${schema}.oncehook_versions values (${SCHEMA_VERSION}) on conflict do nothing`,
  ];
}

/**
 * Returns the DDL that `oncehook postgres schema` prints, for migration tools that run code. It is safe to run repeatedly.
 *
 * @param schema The PostgreSQL schema for Oncehook's tables. Defaults to `oncehook`.
 */
export const schemaSql = (schema: string = DEFAULT_SCHEMA): string =>
  `-- Oncehook schema version ${SCHEMA_VERSION}. Safe to run more than once.\n${buildSchemaStatements(schema).join(';\n\n')};`;

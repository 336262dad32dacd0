import type { Command } from 'commander';
import { DEFAULT_SCHEMA, schemaSql } from '../../lambda/extensions/postgres/transaction/schema.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';

const HELP = `
The statements are idempotent. Add them to a migration, or pipe them to psql. This command does not connect to a database.

Exit codes:
  0  printed
  1  invalid schema name

Examples:
  npx oncehook postgres schema > migrations/0001_oncehook.sql
  npx oncehook postgres schema --schema billing_webhooks`;

/** Adds `oncehook postgres schema`. */
export function addPostgresCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  program
    .command('postgres')
    .summary('set up PostgreSQL for SQL handlers')
    .description('Sets up PostgreSQL for handlers that use oncehook/postgres.')
    .addHelpText('after', '\nExamples:\n  npx oncehook postgres schema')
    .command('schema')
    .summary("print the DDL for Oncehook's tables")
    .description('Prints the DDL for the tables that oncehook/postgres needs.')
    .option('--schema <name>', 'PostgreSQL schema; must match the `schema` option of postgres()', DEFAULT_SCHEMA)
    .addHelpText('after', HELP)
    .action(({ schema }: { readonly schema: string }) => {
      for (const line of schemaSql(schema).split('\n')) context.terminal.print(line);
      end(EXIT.done);
    });
}

/** Recognizes kinds of statement in the SQL that a handler sends. It is not a parser, and cannot see into functions. */
import { type Statement, splitSql } from './split-sql.ts';

/** A statement in lowercase, without comments or quoted text. */
export const textOf = ({ code }: Statement): string => code.trim().toLowerCase();

/** Splits SQL into lowercase statements without comments or quoted text. */
export const statementsOf = (sql: string): readonly string[] => splitSql(sql).map(textOf);

/** Classifies one result of {@link statementsOf}. */
export function commandOf(statement: string): 'BEGIN' | 'COMMIT' | 'ROLLBACK' | 'ROLLBACK TO' | undefined {
  if (/^(begin|start\s+transaction)\b/.test(statement)) return 'BEGIN';
  if (/^(commit|end)\b/.test(statement)) return 'COMMIT';
  if (/^(rollback|abort)\b/.test(statement)) return /\bto\b/.test(statement) ? 'ROLLBACK TO' : 'ROLLBACK';
  return undefined;
}

/** What a statement does to a savepoint. */
export interface SavepointCommand {
  readonly verb: 'savepoint' | 'release' | 'rollback';
  /** The name as PostgreSQL compares it, so that every spelling of one savepoint has the same. */
  readonly name: string;
}

/** @see https://www.postgresql.org/docs/current/sql-syntax-lexical.html#SQL-SYNTAX-IDENTIFIERS */
const MAX_NAME_BYTES = 63;

/** Reads `SAVEPOINT`, `RELEASE` or `ROLLBACK TO`. Returns `undefined` for any other statement. */
export function savepointCommandOf({ code, quotedName }: Statement): SavepointCommand | undefined {
  const verb = /^\s*(savepoint|release|rollback(?=\s.*\bto\b))\b/is.exec(code)?.[1]?.toLowerCase();
  if (verb !== 'savepoint' && verb !== 'release' && verb !== 'rollback') return undefined;
  const lastWord = code.trim().split(/\s/).at(-1) ?? '';
  // In a UTF-8 database, only ASCII letters are folded.
  const name = quotedName ?? lastWord.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(MAX_NAME_BYTES));
  return { verb, name: name.slice(0, read) };
}

/** Whether a result of {@link statementsOf} changes rows. `FOR UPDATE` only locks them. */
export const isWrite = (statement: string): boolean =>
  /^(insert|update|delete|merge|truncate|call|do)\b/.test(statement) ||
  /^with\b.*[()]\s*(insert|update|delete|merge)\b/s.test(statement);

/** The settings that SQL changes until its transaction ends. A name that is a parameter is returned as `$`. */
export function localSettingsOf(sql: string): readonly string[] {
  const statements = statementsOf(sql);
  const named = statements.flatMap((statement) => /^set\s+local\s+([\w.]*)/.exec(statement)?.[1] ?? []);
  if (!statements.some((statement) => /\bset_config\s*\(/.test(statement))) return named;
  // The arguments are quoted, so they are read from the original text. A call without an end, as in a literal, matches
  // the rest of the text, so that it is searched only once.
  const calls = sql.toLowerCase().matchAll(/\bset_config\s*\(\s*(?:'([^']*)')?.*?(?:,\s*(true|false|\$\d+)\s*\)|$)/gs);
  const localCalls = [...calls].filter(([, , isLocal = 'false']) => isLocal !== 'false');
  return [...named, ...localCalls.map(([, name = '$']) => name)];
}

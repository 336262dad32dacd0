import { DATABASE_UNAVAILABLE } from '../core/handler/sql-handler.ts';
import { UserError } from '../core/user-error.ts';

/** Creates an error that is recognized by its name. */
export const namedError = (name: string, message: string): Error => Object.assign(new Error(message), { name });

/** Whether `error` has this name. */
export const isNamed = (error: unknown, name: string): error is Error => field(error, 'name') === name;

const field = (value: unknown, name: string): unknown => Reflect.get(Object(value), name);

/** Enough for a user's wrapper around a library's wrapper, and an end to circular chains. */
const MAX_DEPTH = 8;

/** The error and those it wraps. Drizzle wraps in `cause`, Prisma in `meta.driverAdapterError`. */
function chainOf(error: unknown): readonly object[] {
  const chain: object[] = [];
  for (let link = error; typeof link === 'object' && link !== null && chain.length < MAX_DEPTH; ) {
    chain.push(link);
    link = field(link, 'cause') ?? field(field(link, 'meta'), 'driverAdapterError');
  }
  return chain;
}

/** The server's own error, whichever library wrapped it. Prisma's codes look like SQLSTATEs but have no severity. */
function serverErrorOf(error: unknown): { readonly code: string; readonly message: string } | undefined {
  for (const link of chainOf(error)) {
    const code = field(link, 'originalCode') ?? ('severity' in link ? field(link, 'code') : undefined);
    const message = String(field(link, 'originalMessage') ?? field(link, 'message'));
    // Data exceptions (class 22) quote the offending value. Other messages quote only identifiers.
    if (typeof code === 'string')
      return { code, message: code.startsWith('22') ? message.replace(/".*"/s, '"…"') : message };
  }
  return undefined;
}

/** @see https://www.postgresql.org/docs/current/errcodes-appendix.html */
export const sqlStateOf = (error: unknown): string => serverErrorOf(error)?.code ?? '';

/** A serialization failure or a deadlock: the transaction was rolled back and may succeed if it runs again. */
export const isConflict = (error: unknown): boolean => ['40001', '40P01'].includes(sqlStateOf(error));

/** Another transaction held a lock for longer than `lock_timeout`. */
export const isLockTimeout = (error: unknown): boolean => sqlStateOf(error) === '55P03';

/** An earlier statement failed, so the server ignores the rest of the transaction. */
export const isAborted = (error: unknown): boolean => sqlStateOf(error) === '25P02';

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /^(42P01|3F000)/,
    "Oncehook's tables are missing. Apply the output of `oncehook postgres schema`, with --schema if you set one.",
  ],
  [/^42703/, "Oncehook's tables do not match this version of the package. Deploy the version that created them."],
  [
    /^28|^08P01.*authentication/,
    'PostgreSQL rejected the credentials. Check the user name, password and TLS settings.',
  ],
  [/^25006/, 'The database is read-only. Connect to the primary (writer) endpoint.'],
  [
    /^42501/,
    "The database user lacks permissions. Grant USAGE on Oncehook's schema and SELECT, INSERT, UPDATE and DELETE on its tables.",
  ],
  [/^3D000/, 'The database does not exist. Check its name in the connection settings.'],
  [/^53300/, 'PostgreSQL has no free connections. Use max: 1 per pool, and limit concurrency or add a pooler.'],
];

/** Explains why the database cannot be used. The driver's error is not attached, because it can hold the URL. */
export function toUnavailable(error: unknown): Error {
  if (isNamed(error, DATABASE_UNAVAILABLE)) return error;
  if (isNamed(error, UserError.prototype.name)) return namedError(DATABASE_UNAVAILABLE, error.message);
  const server = serverErrorOf(error);
  if (server !== undefined) {
    const advice = ADVICE.find(([pattern]) => pattern.test(`${server.code} ${server.message}`))?.[1];
    const message = advice ?? `PostgreSQL is unavailable: ${server.message}.`;
    return namedError(DATABASE_UNAVAILABLE, `${message} (SQLSTATE ${server.code})`);
  }
  const root = chainOf(error).at(-1);
  const reason = String(field(root, 'code') ?? field(root, 'kind') ?? field(root, 'message') ?? 'unknown error');
  const safe = reason.replace(/(\w+:\/\/|password['"]?\s*[=:]).*/is, '…');
  return namedError(
    DATABASE_UNAVAILABLE,
    `Cannot reach PostgreSQL (${safe}). Check the server, the connection settings and the network.`,
  );
}

/** SQLSTATE classes for connection, resource, operator, system and internal errors, and the idle timeout. */
const SERVER_FAULT = /^(08|53|57P|58|XX|25P03)/;

/** Translates a failed `COMMIT`. It is the handler's failure if a deferred constraint or a trigger rejected it. */
export function toCommitError(error: unknown): Error {
  const server = serverErrorOf(error);
  return server === undefined || SERVER_FAULT.test(server.code)
    ? toUnavailable(error)
    : Object.assign(namedError('CommitRejected', `${server.message} (SQLSTATE ${server.code})`), { cause: error });
}

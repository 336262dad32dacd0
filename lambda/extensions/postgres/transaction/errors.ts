import { DATABASE_UNAVAILABLE } from '../../../core/handler/sql-handler.ts';
import { memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';

/** An error that PostgreSQL sent. */
interface ServerError {
  readonly code: string;
  readonly message: string;
}

/** Creates an error that is recognized by its name. */
export const namedError = (name: string, message: string): Error => Object.assign(new Error(message), { name });

/** Whether `error` has this name. */
export const isNamed = (error: unknown, name: string): error is Error => memberAt(error, 'name') === name;

/**
 * How many wrapped errors are followed. It is enough for a user's wrapper around a library's wrapper, and also stops
 * circular chains.
 */
const MAX_DEPTH = 8;

/** The error and those it wraps. Drizzle wraps in `cause`, Prisma in `meta.driverAdapterError`. */
function chainOf(error: unknown): readonly object[] {
  const chain: object[] = [];
  for (let link = error; typeof link === 'object' && link !== null && chain.length < MAX_DEPTH;) {
    chain.push(link);
    link = memberAt(link, 'cause') ?? memberAt(link, 'meta', 'driverAdapterError');
  }
  return chain;
}

/**
 * Reads the server's error from a driver's error. Prisma's codes look like SQLSTATEs, so a `severity` is required too.
 */
function serverErrorInDriver(link: object): ServerError | undefined {
  // postgres.js 3 has only `severity_local` for an error of PgBouncer.
  const hasSeverity = 'severity' in link || 'severity_local' in link;
  const code = memberAt(link, 'originalCode') ?? (hasSeverity ? memberAt(link, 'code') : undefined);
  const message = String(memberAt(link, 'originalMessage') ?? memberAt(link, 'message'));
  return typeof code === 'string' ? { code, message } : undefined;
}

const withoutQuoted = (message: string): string => message.replace(/".*"/s, '"…"');

/** The server's own error, whichever library wrapped it. */
function serverErrorOf(error: unknown): ServerError | undefined {
  const found = chainOf(error).map(serverErrorInDriver).find(Boolean);
  // Data exceptions (class 22) quote the offending value. Other messages quote only identifiers.
  return found?.code.startsWith('22') ? { ...found, message: withoutQuoted(found.message) } : found;
}

/** @see https://www.postgresql.org/docs/current/errcodes-appendix.html */
export const sqlStateOf = (error: unknown): string => serverErrorOf(error)?.code ?? '';

/** A serialization failure or a deadlock: the transaction was rolled back and may succeed if it runs again. */
export const isConflict = (error: unknown): boolean => ['40001', '40P01'].includes(sqlStateOf(error));

/** Another transaction held a lock for longer than `lock_timeout`. */
export const isLockTimeout = (error: unknown): boolean => sqlStateOf(error) === '55P03';

/** An earlier statement failed, so the server ignores the rest of the transaction. */
export const isAborted = (error: unknown): boolean =>
  sqlStateOf(error) === '25P02' || isNamed(error, 'AbortedTransactionError') || isNamed(error, 'TransactionAborted');

/**
 * PostgreSQL could not parse the query, so it ran none of its statements. The SQLSTATE cannot tell, because it also
 * covers errors that are found later. An error in a function's SQL has a context, in `where`.
 */
export const isUnparsed = (error: unknown): boolean =>
  chainOf(error).some((link) => memberAt(link, 'routine') === 'scanner_yyerror' && !memberAt(link, 'where'));

/** The handler's failure for a transaction that PostgreSQL rolled back although the handler returned. */
export const transactionAborted = (cause?: unknown): Error =>
  Object.assign(
    namedError(
      'TransactionAborted',
      'The handler caught a SQL error or did not await it, so PostgreSQL rolled back the transaction. Use ON CONFLICT or a savepoint for statements that may fail.',
    ),
    { cause },
  );

/** @throws `TransactionAborted` if this result of `COMMIT` reports a rollback, which is not an error to `pg`. */
export function requireCommitted(result: unknown): void {
  if (memberAt(result, 'command') === 'ROLLBACK') throw transactionAborted();
}

/** PgBouncer reports a wrong password as a protocol violation. */
const CREDENTIALS = /^28|^08P01.*authentication/;

/** The server rejected the login. */
export const isLoginRejected = (error: unknown): boolean =>
  CREDENTIALS.test(`${sqlStateOf(error)} ${serverErrorOf(error)?.message}`);

/** The codes and messages of a driver's error, for matching only. Prisma keeps them in `kind` and `reason`. */
const textOf = (error: unknown): string =>
  chainOf(error)
    .flatMap((link) => ['code', 'errorCode', 'kind', 'reason', 'message'].map((name) => memberAt(link, name)))
    .filter((part) => typeof part === 'string')
    .join(' ');

/** Connecting took longer than the pool, the library or the operating system allows. */
export const isConnectTimeout = (error: unknown): boolean => /time(d ?)?out|P2028/i.test(textOf(error));

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /^(42P01|3F000)/,
    "Oncehook's tables are missing. Apply the output of `oncehook postgres schema`, with --schema if you set one.",
  ],
  [/^42703/, "Oncehook's tables do not match this version of the package. Deploy the version that created them."],
  [
    /^28000.*(no encryption|SSL off|requires TLS)|SSL (connection is )?required|connection is insecure/i,
    'The server requires TLS, or does not admit this host. Set ssl: true on the pool, or sslmode=verify-full in the URL.',
  ],
  [CREDENTIALS, 'PostgreSQL rejected the credentials. Check the user name, password and TLS settings.'],
  [/^25006/, 'The database is read-only. Connect to the primary (writer) endpoint.'],
  [
    /^42501/,
    "The database user lacks permissions. Grant USAGE on Oncehook's schema and SELECT, INSERT, UPDATE and DELETE on its tables.",
  ],
  [/^3D000/, 'The database does not exist. Check its name in the connection settings.'],
  [/^53300/, 'PostgreSQL has no free connections. Use max: 1 per pool, and limit concurrency or add a pooler.'],
];

/** Configuration errors that the driver reports, without a SQLSTATE. */
const DRIVER_ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /P6005|transactions running through Accelerate/,
    "Prisma Accelerate rejected the transaction, because it limits a transaction's timeout (P6005). Give this Prisma client a direct connection to PostgreSQL.",
  ],
  [
    /ENETUNREACH [\da-f]*:[\da-f]*:|ENOTFOUND db\.\w+\.supabase\.co/,
    "The database's host may have only an IPv6 address, which Lambda reaches only from a dual-stack VPC. For Supabase, use the pooler's connection string.",
  ],
  [
    /no transactions support|transactions are not supported|(not|n't) support (interactive )?transactions/i,
    "The database driver does not support interactive transactions. Configure a TCP driver, such as pg or Drizzle's node-postgres, instead of an HTTP driver.",
  ],
  [
    /self.signed.cert|unable.to.(get|verify).{0,30}(issuer|leaf|first cert)/i,
    "The server's TLS certificate is not trusted. For RDS, set NODE_EXTRA_CA_CERTS=/var/runtime/ca-cert.pem in the construct's environment. For another CA, set ssl.ca on the pool and remove sslmode from the URL, which overrides it.",
  ],
  [
    /altname/i,
    "The server's TLS certificate is for another host. Connect to the database's own endpoint, not an alias.",
  ],
  [
    /server does not support SSL/,
    'The server does not support TLS. Enable it, or remove ssl from the connection settings.',
  ],
  [
    /ENOENT: no such file/,
    'A file that the database client needs is missing (ENOENT). If the connection settings name a certificate, as sslrootcert does, remove that setting and pass its text as ssl.ca, ssl.cert or ssl.key.',
  ],
  [
    /ERR_INVALID_URL\b/,
    'The database URL is invalid. Percent-encode the special characters in its password, such as # as %23.',
  ],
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
  // JSON.parse quotes its input, which here is a secret.
  if (isNamed(error, 'SyntaxError'))
    return namedError(
      DATABASE_UNAVAILABLE,
      'The connection settings could not be parsed. Check that the secret is JSON.',
    );
  const advice = DRIVER_ADVICE.find(([pattern]) => pattern.test(textOf(error)))?.[1];
  if (advice !== undefined) return namedError(DATABASE_UNAVAILABLE, advice);
  const root = chainOf(error).at(-1);
  const reason = String(
    memberAt(root, 'code') ??
      memberAt(root, 'errorCode') ??
      memberAt(root, 'reason') ??
      memberAt(root, 'kind') ??
      memberAt(root, 'message') ??
      'unknown error',
  );
  const safe = reason.replace(/(\b\w+:\/\/|password['"]?\s*[=:]).*/is, '…');
  // A `TypeError` from the network has a code or a cause. One with neither comes from calling a method that the client
  // lacks.
  if (isNamed(root, 'TypeError') && memberAt(root, 'code') === undefined && !/fetch|network|socket/i.test(reason)) {
    return namedError(
      DATABASE_UNAVAILABLE,
      `The database client failed with a TypeError (${safe}). Check the function passed to postgres(), and that docs/reference/database-clients.md lists the client's version.`,
    );
  }
  return namedError(
    DATABASE_UNAVAILABLE,
    `Cannot reach PostgreSQL (${safe}). Check the server, the connection settings and the network.`,
  );
}

/** SQLSTATE classes for connection, resource, operator, system and internal errors, and the idle timeout. */
const SERVER_FAULT = /^(08|53|57P|58|XX|25P03)/;

/** Translates a failed `COMMIT`. It is the handler's failure if a deferred constraint or a trigger rejected it. */
export function toCommitError(error: unknown): Error {
  if (isAborted(error)) return transactionAborted();
  const server = serverErrorOf(error);
  if (server === undefined || SERVER_FAULT.test(server.code)) return toUnavailable(error);
  return Object.assign(namedError('CommitRejected', `${server.message} (SQLSTATE ${server.code})`), { cause: error });
}

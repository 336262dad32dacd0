/**
 * Extracts PostgreSQL's error from an error of Prisma's Rust engine, the default in Prisma 5 and 6. The engine replaces
 * some SQLSTATEs with its own codes, puts others in `meta`, and prints the rest into a message.
 *
 * @see https://www.prisma.io/docs/orm/reference/error-reference
 */

/** An error that PostgreSQL sent. */
export interface ServerError {
  readonly code: string;
  readonly message: string;
}

interface PrismaError {
  readonly name?: unknown;
  readonly message?: unknown;
  readonly code?: unknown;
  readonly errorCode?: unknown;
  readonly meta?: { readonly code?: unknown; readonly message?: unknown };
}

const SQL_STATES: ReadonlyMap<unknown, string> = new Map([
  ['P1000', '28P01'],
  ['P1003', '3D000'],
  ['P2000', '22001'],
  ['P2002', '23505'],
  ['P2003', '23503'],
  ['P2011', '23502'],
  ['P2020', '22003'],
  ['P2021', '42P01'],
  ['P2022', '42703'],
  ['P2034', '40001'],
  ['P2037', '53300'],
]);

/**
 * Matches a server error printed in Prisma's message. It is anchored to a line, because the message also quotes the
 * caller's source code and the row's values.
 */
const PRINTED =
  /^ConnectorError\(ConnectorError \{ user_facing_error: None, kind: QueryError\(PostgresError \{ code: "(\w{5})", message: "((?:[^"\\]|\\.)*)"/m;

/** A failed login has no code when a query, and not `$connect`, opened the connection. */
const LOGIN_FAILED = /^Authentication failed against database server|kind: ConnectionError\(Authentication failed/m;

/** Returns the server's error, or `undefined` if `error` is not from Prisma or names no SQLSTATE. */
export function serverErrorInPrisma({ name, message, code, errorCode, meta }: PrismaError): ServerError | undefined {
  if (typeof name !== 'string' || !/^PrismaClient(Known|Unknown|Initialization)/.test(name)) return undefined;
  const text = String(message).trim();
  const mapped = SQL_STATES.get(code ?? errorCode);
  if (mapped !== undefined) return { code: mapped, message: text.slice(text.lastIndexOf('\n') + 1) };
  if (code === 'P2010' && typeof meta?.code === 'string' && /^\w{5}$/.test(meta.code)) {
    // Prisma 5 replaces the message of a unique violation with its detail, which quotes the row.
    return { code: meta.code, message: firstLine(String(meta.message)).replace(/\)=\(.*/, ')') };
  }
  if (code !== undefined) return undefined;
  const [, printed, quoted = ''] = PRINTED.exec(text) ?? [];
  if (printed !== undefined) return { code: printed, message: quoted.replace(/\\(["\\])/g, '$1') };
  if (LOGIN_FAILED.test(text)) return { code: '28P01', message: 'authentication failed' };
  return rejectedCommitInPrisma({ message }) === DEADLOCK ? { code: '40P01', message: DEADLOCK } : undefined;
}

const DEADLOCK = 'deadlock detected';

/** Returns PostgreSQL's reason for rejecting a `COMMIT`, which the engine reports without a SQLSTATE. */
export function rejectedCommitInPrisma({ message }: PrismaError): string | undefined {
  return /^Error in connector: Error querying the database: (?:db error: )?ERROR: (.*)/.exec(String(message))?.[1];
}

/** Keeps only the first line, because the later ones hold the detail, which can quote a row. */
const firstLine = (message: string): string => message.replace(/^(db error: )?(ERROR|FATAL): |\n.*/gs, '');

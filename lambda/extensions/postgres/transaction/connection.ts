import { UserError } from '../../../core/user-error.ts';
import { type ClientSet, findAdapted, firstClientOnly } from './adapted-clients.ts';
import { type Availability, createAvailability } from './availability.ts';
import type { Database } from './database.ts';
import { buildSchemaStatements, quoteSchema } from './schema.ts';
import type { SqlWarning } from './warnings.ts';

/** The user's database, opened on first use and kept for the life of the function instance. */
export interface Connection {
  /** The schema of Oncehook's tables, as a quoted identifier. */
  readonly schema: string;
  /**
   * Set once a handler has switched to a role that cannot use Oncehook's tables. Later transactions then restore the
   * role, which costs two statements per run.
   */
  restoresRole: boolean;
  readonly ignoreWarnings: readonly SqlWarning[];
  /** Absent for a test database, which has no connection limit and is never skipped. */
  availability(): Availability | undefined;
  open(): Promise<Database<unknown>>;
  /**
   * Makes the next `open` call the user's function again, unless `failed` was already replaced. This picks up a rotated
   * password and abandons a pool whose only client is stuck. The old pool is not closed: the application may share it.
   */
  discard(failed: Promise<Database<unknown>>): void;
  /** The statements that follow `BEGIN`. */
  setup(timeoutMs: number): readonly string[];
  override(database: Database<unknown>, options?: { readonly checkConnect?: boolean | undefined }): Promise<() => void>;
  /**
   * With a test database, returns the ambient clients that would join the transaction in production, so that a test
   * reports the others. Never rejects.
   */
  findProductionClients(): Promise<ClientSet> | undefined;
}

/** The validated options of `postgres()`. */
interface ConnectionOptions {
  readonly schema: string;
  readonly isolation: string | undefined;
  readonly ignoreWarnings?: readonly SqlWarning[];
}

/** Generous, because PGlite starts during its first transaction. */
const DDL_TIMEOUT_MS = 60_000;

/** Creates the connection state behind one `postgres()` call. */
export function createConnection(
  connect: () => Database<unknown> | Promise<Database<unknown>>,
  { schema, isolation, ignoreWarnings = [] }: ConnectionOptions,
): Connection {
  let opened: Promise<Database<unknown>> | undefined;
  let testDatabase: Promise<Database<unknown>> | undefined;
  let checksConnect = false;
  let productionClients: Promise<ClientSet> | undefined;
  const availability = createAvailability();
  const level = isolation === undefined ? [] : [`set transaction isolation level ${isolation}`];
  return {
    schema: quoteSchema(schema),
    restoresRole: false,
    ignoreWarnings,
    findProductionClients() {
      if (testDatabase === undefined) return undefined;
      // Calling `connect` is opt-in, because it may fetch a secret or migrate the real database.
      if (!checksConnect) return Promise.resolve(firstClientOnly());
      productionClients ??= findAdapted(connect);
      return productionClients;
    },
    availability: () => (testDatabase === undefined ? availability : undefined),
    open() {
      if (testDatabase !== undefined) return testDatabase;
      opened ??= Promise.resolve().then(connect).then(requireAdapter);
      return opened;
    },
    discard(failed) {
      if (opened === failed) opened = undefined;
    },
    setup(timeoutMs) {
      // PGlite ignores the statement timeout and does not recover from the idle timeout.
      if (testDatabase !== undefined) return level;
      // SET LOCAL, because session settings leak between the clients of a transaction-mode pooler.
      return [
        ...level,
        `set local lock_timeout = ${Math.ceil(timeoutMs / 2)}`,
        `set local statement_timeout = ${timeoutMs}`,
        `set local idle_in_transaction_session_timeout = ${timeoutMs}`,
      ];
    },
    async override(database, { checkConnect = false } = {}) {
      await requireAdapter(database).transaction(
        async (_tx, query) => {
          for (const statement of buildSchemaStatements(schema)) await query(statement);
        },
        { setup: [], timeoutMs: DDL_TIMEOUT_MS },
      );
      const installed = Promise.resolve(database);
      testDatabase = installed;
      checksConnect = checkConnect;
      return () => {
        if (testDatabase === installed) testDatabase = undefined;
      };
    },
  };
}

/** Drizzle, Kysely and PGlite also have a `transaction` method, so they are recognized by their other members. */
function requireAdapter(database: Database<unknown>): Database<unknown> {
  const hasTransaction = typeof database?.transaction === 'function';
  if (hasTransaction && !['_', 'withoutPlugins', 'waitReady'].some((member) => member in database)) return database;
  throw new UserError(
    'Expected a database adapter. Wrap the client in fromPg, fromPostgresJs, fromDrizzle, fromPrisma or fromKysely.',
  );
}

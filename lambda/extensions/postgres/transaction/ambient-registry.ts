/**
 * The registry through which adapters and transactions find ambient clients. The rest of the ambient code is bundled
 * only if `ambient` is called.
 */

import { processWide } from '../../../core/process-wide.ts';
import { fieldsOf } from '../../../core/unknown-value.ts';
import type { SqlQuery } from './database.ts';

/** The open transaction that ambient clients join. */
export interface Joinable {
  /** The library's transaction object. */
  readonly tx: unknown;
  /** The unwrapped client that opened it. */
  readonly client: object | undefined;
  /** Whether every client of the library joins it, because a test database replaces theirs. */
  readonly isTestDatabase: boolean;
  readonly query: SqlQuery;
  /** Resolves when the transaction has ended: with true only if it is known to have committed. */
  readonly committed: Promise<boolean>;
  /** Called for an ambient query that runs on its own because the transaction has committed. */
  onLateQuery(): void;
}

/** The ambient support for one database library. */
export interface AmbientRunner {
  isTransaction(tx: object): boolean;
  /** Runs a handler so that ambient clients join the transaction, and waits for the queries that it started. */
  run<T>(transaction: Joinable, handler: (tx: unknown) => Promise<T>): Promise<T>;
}

interface Registry {
  /** Keyed by both the client and its wrapper. */
  readonly clients: WeakMap<
    object,
    { readonly client: object; readonly wrapper: object; readonly runner: AmbientRunner }
  >;
  readonly runners: Map<string, AmbientRunner>;
}

/** Global, because Next.js can load this module twice for one cached client. */
export const registry = (): Registry =>
  processWide('ambientClients', () => ({ clients: new WeakMap(), runners: new Map() }));

/** Returns the client behind an ambient client, and any other value unchanged. */
export const unwrap = <Client extends object>(client: Client): Client =>
  (registry().clients.get(client)?.client ?? client) as Client;

/** Returns the function that runs handlers in `transaction`, or `undefined` if no ambient client can join it. */
export function findAmbient(
  transaction: Joinable,
): (<T>(handler: (tx: unknown) => Promise<T>) => Promise<T>) | undefined {
  const own = registry().clients.get(fieldsOf(transaction.client))?.runner;
  const isTestDatabase = transaction.isTestDatabase && own === undefined;
  // A user's wrapper around an adapter may have replaced the transaction object.
  const candidates = own !== undefined ? [own] : isTestDatabase ? [...registry().runners.values()] : [];
  const runner = candidates.find(({ isTransaction }) => isTransaction(fieldsOf(transaction.tx)));
  return runner && ((handler) => runner.run({ ...transaction, isTestDatabase }, handler));
}

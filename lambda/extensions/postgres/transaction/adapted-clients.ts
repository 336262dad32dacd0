/** Finds out which client a user's `connect` function adapts, for tests that replace the database and never connect. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { processWide } from '../../../core/process-wide.ts';

/** A set of unwrapped clients. */
export type ClientSet = Pick<WeakSet<object>, 'has'>;

interface Adapted {
  readonly all: WeakSet<object>;
  readonly byCaller: AsyncLocalStorage<Set<object>>;
}

/** Global, because the adapter and `postgres()` can come from different copies of this module. */
const adapted = (): Adapted =>
  processWide('adaptedClients', () => ({ all: new WeakSet(), byCaller: new AsyncLocalStorage() }));

/** Records that an adapter was created for `client`. */
export function markAdapted(client: object): void {
  adapted().all.add(client);
  adapted().byCaller.getStore()?.add(client);
}

/** Calls `connect`, and returns the clients that its adapter may use. Never rejects. */
export async function findAdapted(connect: () => unknown): Promise<ClientSet> {
  const created = new Set<object>();
  try {
    await adapted().byCaller.run(created, connect);
  } catch {
    // Assume that `connect` threw because it reads a secret that the user's test does not provide. Such a `connect`
    // creates its own database client, so it shares no client with the application.
    return created;
  }
  // If `connect` created no adapter, it returned an existing one, which may use any client that was ever adapted.
  return created.size > 0 ? created : adapted().all;
}

/**
 * Returns a set that contains only the first client that a handler uses, which is assumed to be the adapter's client.
 */
export function firstClientOnly(): ClientSet {
  let first: object | undefined;
  return {
    has(client) {
      first ??= client;
      return first === client;
    },
  };
}

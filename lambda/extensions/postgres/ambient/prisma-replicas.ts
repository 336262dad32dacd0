/**
 * Prisma's extension for read replicas sends a read to a replica unless the read belongs to a transaction. This module
 * tells that extension, and no other, about the event's transaction. Other extensions open a transaction of their own
 * if they see none, for example to set a tenant for row-level security, and must go on doing so.
 */

import { memberAt } from '../../../core/unknown-value.ts';
import { intercept } from '../adapters/intercept.ts';

interface Call {
  readonly __internalParams: { readonly transaction?: unknown };
  query(args: unknown): unknown;
}

type Callback = (call: Call) => unknown;

/** The methods with which the extension hands out another client. */
export const REPLICA_METHODS = ['$primary', '$replica'] as const;

/** The query callbacks of each extension that adds `$primary`. Prisma keeps its extensions in a linked list. */
function replicaCallbacksIn(node: unknown): readonly unknown[] {
  if (node === undefined) return [];
  const query = memberAt(node, 'extension', 'client', '$primary') && memberAt(node, 'extension', 'query');
  const own = [memberAt(query, '$allOperations'), memberAt(query, '$allModels', '$allOperations')];
  return [...own.filter(Boolean), ...replicaCallbacksIn(memberAt(node, 'previous'))];
}

/**
 * Keeps the reads of `client` on the primary whenever `joins` returns true.
 *
 * @param client A copy that was made by `$extends`, and so has its own list of extensions.
 */
export function keepReadsOnPrimary(client: object, joins: () => boolean): void {
  const extensions = memberAt(client, '_extensions');
  const replicaCallbacks = replicaCallbacksIn(memberAt(extensions, 'head'));
  if (replicaCallbacks.length === 0) return;
  const showTransaction =
    (callback: Callback): Callback =>
    (call) =>
      callback({
        ...call,
        __internalParams: {
          ...call.__internalParams,
          transaction: call.__internalParams.transaction ?? { kind: 'itx' },
        },
        // The stand-in for the transaction must not reach later extensions or Prisma.
        query: (args) => call.query(args),
      });
  intercept(extensions, 'getAllQueryCallbacks', (list: () => readonly Callback[]) =>
    list().map((callback) => (replicaCallbacks.includes(callback) && joins() ? showTransaction(callback) : callback)),
  );
}

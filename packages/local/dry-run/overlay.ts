/** Serves a repair's DynamoDB requests from in-memory tables that stand for the deployed ones. */
import { isDeepStrictEqual } from 'node:util';
import type { ItemChange } from '../../../cli/base/dry-run-protocol.ts';
import { fromWire, type WireItem } from '../../../lambda/adapters/dynamodb/wire-item.ts';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { oneLine } from '../../../lambda/core/user-error.ts';
import { describeDynamoDbError } from '../gateway/protocols/dynamodb.ts';
import type { ServiceResponse } from '../gateway/protocols/gateway-service.ts';
import { DynamoDbError } from '../services/dynamodb/embedded/errors.ts';
import { readJson } from '../services/dynamodb/embedded/read-json.ts';
import { serveRequest } from '../services/dynamodb/embedded/serve-request.ts';
import { type CopyOptions, createItemCopies, type Request } from './item-copies.ts';
import { type Client, createOverlaps, type Overlaps } from './overlaps.ts';

export interface OverlayOptions extends CopyOptions {
  /** The one of Oncehook's tables that has the row of a `serialize` key. */
  readonly locksTable: string;
}

export interface Overlay extends Pick<Overlaps, 'begin'> {
  /** Serves an SDK request of Oncehook's client, or of one that the repair created. */
  serve(headers: Readonly<Record<string, unknown>>, body: string, client: Client): Promise<ServiceResponse>;
  /** The items of one of Oncehook's tables. */
  items(table: string): readonly WireItem[];
  /** The changes to the application's tables since the last `undo`. */
  changes(): readonly ItemChange[];
  /** Takes back those changes, including those of the repair's own client. Returns a function that makes them for good. */
  undo(): () => void;
}

export function createOverlay(options: OverlayOptions): Overlay {
  const { tables, own, locksTable } = options;
  const keys = new Map(Object.entries(tables).map(([key, name]) => [name, key]));
  const copies = createItemCopies(options);
  const { store, changes, keyOf, prepare, restore } = copies;
  const overlaps = createOverlaps(copies, locksTable);

  const run = (action: string, request: Request, client: Client): object =>
    Object.hasOwn(own, request.TableName ?? '')
      ? copies.run(action, request)
      : overlaps.runWatched(action, request, client);

  return {
    async serve(headers, body, client) {
      const action = String(headers['x-amz-target']).replace(/^.*\./, '');
      try {
        await prepare(action, fieldsOf(readJson(body)));
      } catch (error) {
        const code = error instanceof DynamoDbError ? error.name : 'ValidationException';
        return describeDynamoDbError({ code, message: oneLine(error) });
      }
      return serveRequest({ run: (_, request) => run(action, request, client) }, action, body);
    },
    begin(staleReads) {
      for (const table of Object.keys(own).map((name) => store.table(name)))
        for (const key of [...table.rows.keys()]) table.write(key, undefined);
      return overlaps.begin(staleReads);
    },
    items: (table) => [...store.table(table).rows.values()],
    changes: () =>
      [...changes].flatMap(([id, { table, old, now }]) => {
        if (isDeepStrictEqual(old, now)) return [];
        const key = fromWire(keyOf(table, now ?? old ?? {}));
        return { id, table: keys.get(table) ?? table, key, before: old && fromWire(old), after: now && fromWire(now) };
      }),
    undo() {
      const undone = [...changes.values()];
      const [changed, keep] = [restore(undone), overlaps.prepareToKeep(undone)];
      changes.clear();
      return () => {
        restore(changed);
        keep();
      };
    },
  };
}

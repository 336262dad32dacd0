import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ServiceServer, startServiceServer } from '../../gateway/service-server.ts';
import { describeDynamoDbError } from '../../gateway/services/dynamodb.ts';
import { targetActionOf } from '../../gateway/services/json-service.ts';
import { LOCAL_REGION } from '../../template/physical-names.ts';
import { importDynamoDbLocal } from './import-dynamodb-local.ts';
import { openKeptStore } from './kept-store.ts';
import { serveRequest } from './serve-request.ts';
import { createStore, type Store } from './store.ts';

export interface EmbeddedDynamoDb extends ServiceServer {
  /**
   * Is away for a while, cutting every call, and then comes back with what its file has.
   *
   * @throws Error in memory, because everything would be gone.
   */
  restart(): Promise<void>;
}

export interface EmbeddedDynamoDbOptions {
  readonly accessKeyId: string;
  /** Keeps the tables here; in memory when left out. */
  readonly dataDirectory: string | undefined;
  readonly onWarning?: (text: string) => void;
}

/** As long as a small database takes to start. */
const RESTART_MS = 1000;

/** How often items are looked for whose time to live is over. */
const EXPIRY_MS = 10_000;

/** Serves DynamoDB and its streams on the loopback address, out of this process. */
export async function startEmbeddedDynamoDb(options: EmbeddedDynamoDbOptions): Promise<EmbeddedDynamoDb> {
  const file = options.dataDirectory === undefined ? undefined : join(options.dataDirectory, 'dynamodb.jsonl');
  let store = file === undefined ? createStore() : openWithImport(file, options);
  let isAway = false;

  const server = await startServiceServer({
    accessKeyId: options.accessKeyId,
    describeError: describeDynamoDbError,
    answer(request) {
      if (isAway) throw new Error('DynamoDB is away');
      return serveRequest(store, targetActionOf(request), request.body.toString('utf8'));
    },
  });
  const expiry = setInterval(() => isAway || store.expire(), EXPIRY_MS).unref();

  return {
    url: server.url,
    async close() {
      clearInterval(expiry);
      await server.close();
    },
    async restart() {
      if (file === undefined) throw new Error('DynamoDB in memory would come back empty: give it a data directory');
      isAway = true;
      await sleep(RESTART_MS);
      store = openKeptStore(file);
      isAway = false;
    },
  };
}

function openWithImport(
  file: string,
  { accessKeyId, onWarning = () => {} }: EmbeddedDynamoDbOptions,
): Pick<Store, 'run' | 'expire'> {
  const database = join(dirname(file), `${accessKeyId}_${LOCAL_REGION}.db`);
  if (!existsSync(database)) return openKeptStore(file);
  return openKeptStore(file, Date.now, (run) => onWarning(importDynamoDbLocal(database, run)));
}

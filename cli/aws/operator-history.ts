import { gunzipSync } from 'node:zlib';
import { createHistoryBodies } from '../../lambda/adapters/history/history-bodies.ts';
import { createHistoryEffects, type HistoryEffects } from '../../lambda/adapters/history/history-effects.ts';
import { createHistoryTable, type HistoryTable } from '../../lambda/adapters/history/history-table.ts';
import type { ObjectStore } from '../../lambda/adapters/s3/body-store.ts';
import { createEventMessages } from '../../lambda/adapters/sqs/event-message.ts';
import type { HistoryRecord } from '../../lambda/core/history/history-record.ts';
import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { createOperatorTable, type DynamoTable } from './operator-table.ts';

export type { IndexEntry } from '../../lambda/adapters/history/history-table.ts';

/** An envelope that contains its body. */
export type StoredEvent = Envelope & { readonly body: { readonly kind: 'inline' } };

/** Event history for operators. Every method throws a UserError if AWS cannot be reached or denies access. */
export interface OperatorHistory extends Pick<HistoryTable, 'read' | 'readMany' | 'query' | 'readResponseBodies'> {
  /** @returns `false` if the record has changed since it was read. */
  save(record: HistoryRecord, payload?: 'erase'): Promise<boolean>;
  /** The event as it was received, or `undefined` if its payload is not stored. Needs the payload permission. */
  load(record: HistoryRecord): Promise<StoredEvent | undefined>;
  /** Needs the payload permission. */
  readonly readEffects: HistoryEffects['read'];
  /** The text of a message for the events queue. A large body is first copied to the bodies bucket. */
  toMessage(envelope: Envelope): Promise<string>;
  eraseBody(bodyId: string, tombstoneUntil: EpochMs): Promise<void>;
}

export function createOperatorHistory(dynamoTable: DynamoTable, objects: ObjectStore): OperatorHistory {
  const { ask } = createOperatorTable(dynamoTable);
  const table = createHistoryTable(dynamoTable.client, dynamoTable.table);
  const bodies = createHistoryBodies(dynamoTable.client, dynamoTable.table, objects);
  const effects = createHistoryEffects(dynamoTable.client, dynamoTable.table);
  const toMessage = createEventMessages(objects);

  async function askForPayload<T>(action: string, call: () => Promise<T>): Promise<T> {
    try {
      return await ask(action, call);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      throw new UserError(error.message.replace('OperatorPolicyArn', 'HistoryPayloadPolicyArn'));
    }
  }

  /** Caches the last batch body. A batch's events are adjacent in time order, so its body is fetched only once. */
  let last: { readonly id: string; readonly bytes: Promise<Uint8Array | undefined> } | undefined;
  function sharedBody(id: string): Promise<Uint8Array | undefined> {
    if (last?.id === id) return last.bytes;
    last = { id, bytes: bodies.get(id).then(decompress) };
    last.bytes.catch(() => {
      last = undefined;
    });
    return last.bytes;
  }

  return {
    read: (key) => ask('GetItem', () => table.read(key)),
    readMany: (keys) => ask('BatchGetItem', () => table.readMany(keys)),
    readResponseBodies: (key) => askForPayload('GetItem', () => table.readResponseBodies(key)),
    readEffects: (key) => askForPayload('GetItem', () => effects.read(key)),
    query: (query) => ask('Query', () => table.query(query)),
    save: (record, payload) =>
      (payload === undefined ? ask : askForPayload)('UpdateItem', () => table.save(record, payload)),
    load: ({ key, bodyId }) =>
      askForPayload('GetItem', async () => {
        const stored = await table.readPayload(key);
        if (stored === undefined) return undefined;
        const bytes = bodyId === undefined ? decompress(stored.gzipped) : await sharedBody(bodyId);
        return bytes === undefined ? undefined : { ...stored.envelope, body: { kind: 'inline', bytes } };
      }),
    toMessage: (envelope) => askForPayload('PutObject', () => toMessage(envelope)),
    eraseBody: (bodyId, tombstoneUntil) => askForPayload('UpdateItem', () => bodies.erase(bodyId, tombstoneUntil)),
  };
}

const decompress = (gzipped: Uint8Array | undefined): Uint8Array | undefined =>
  gzipped === undefined ? undefined : gunzipSync(gzipped);

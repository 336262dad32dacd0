import { DeleteCommand, ScanCommand, UpdateCommand, type UpdateCommandInput } from '@aws-sdk/lib-dynamodb';
import type { Fields } from '../../core/encoding/fields.ts';
import { decodeOutboxDocument, type OutboxRow, type PendingMessage } from '../../core/outbox/outbox-row.ts';
import type { DocumentClient } from './document-client.ts';
import { isConditionFailed, translateError } from './translate-error.ts';

type NextSend = Pick<PendingMessage, 'state' | 'attempts' | 'dueAt'>;

/** Updates a message's state and next send time. The condition fails if the row has been deleted or replaced. */
export const buildNextSend = (table: string, message: PendingMessage, next: NextSend): UpdateCommandInput => ({
  TableName: table,
  Key: { id: message.id },
  UpdateExpression: 'SET #state = :state, attempts = :attempts, dueAtMs = :dueAt',
  ConditionExpression: 'createdAtMs = :seen',
  ExpressionAttributeNames: { '#state': 'state' },
  ExpressionAttributeValues: {
    ':state': next.state,
    ':attempts': next.attempts,
    ':dueAt': next.dueAt,
    ':seen': message.createdAt,
  },
});

export type OutboxStore = ReturnType<typeof createOutboxStore>;

/**
 * The outbox table, which holds messages until they are sent to the queue. Its methods throw the same errors as the
 * inbox store's.
 */
export function createOutboxStore(client: DocumentClient, table: string) {
  /** Ignores a failed condition, because a row that has been deleted or replaced needs no update. */
  const unlessChanged = async (doing: string, send: () => Promise<unknown>): Promise<void> => {
    try {
      await send();
    } catch (error) {
      if (!isConditionFailed(error)) throw translateError(error, doing);
    }
  };

  return {
    /** Deletes a message that has been sent, unless its row has since been replaced. */
    remove: (message: PendingMessage) =>
      unlessChanged('remove a message', () =>
        client.send(
          new DeleteCommand({
            TableName: table,
            Key: { id: message.id },
            ConditionExpression: 'createdAtMs = :seen',
            ExpressionAttributeValues: { ':seen': message.createdAt },
          }),
        ),
      ),
    /** Records a failed send, unless the row has since been replaced. */
    postpone: (message: PendingMessage, next: NextSend) =>
      unlessChanged('postpone a message', () => client.send(new UpdateCommand(buildNextSend(table, message, next)))),
    /** Marks an unreadable row as `stuck`, so that the sweep no longer tries to send it. */
    setAside: (id: string) =>
      unlessChanged('mark a row as stuck', () =>
        client.send(
          new UpdateCommand({
            TableName: table,
            Key: { id },
            UpdateExpression: 'SET #state = :stuck',
            ConditionExpression: 'attribute_exists(id)',
            ExpressionAttributeNames: { '#state': 'state' },
            ExpressionAttributeValues: { ':stuck': 'stuck' },
          }),
        ),
      ),
    /** All rows, a page at a time. */
    pages: () => scanOutbox(client, table, (error) => translateError(error, 'read the outbox')),
  };
}

/** Reads all rows, a page at a time and in no order. @throws the result of `translate` for an SDK error. */
export async function* scanOutbox(
  client: DocumentClient,
  table: string,
  translate: (error: unknown) => Error,
): AsyncGenerator<readonly OutboxRow[], void, undefined> {
  let from: Fields | undefined;
  do {
    const { Items = [], LastEvaluatedKey } = await client
      .send(new ScanCommand({ TableName: table, ExclusiveStartKey: from }))
      .catch((error: unknown) => Promise.reject(translate(error)));
    yield Items.map(decodeOutboxDocument);
    from = LastEvaluatedKey;
  } while (from !== undefined);
}

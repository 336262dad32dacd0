import {
  DeleteItemCommand,
  type DynamoDBClient,
  ScanCommand,
  UpdateItemCommand,
  type UpdateItemCommandInput,
} from '@aws-sdk/client-dynamodb';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import { decodeOutboxRow, type OutboxRow, type PendingMessage } from '../../core/outbox/outbox-row.ts';
import { isConditionFailed, translateError } from './translate-error.ts';
import { fromWire, type WireItem } from './wire-item.ts';

type NextSending = Pick<PendingMessage, 'state' | 'attempts' | 'dueAt'>;

/** Says when a message is sent next, if at all, unless its row is gone or another one by now. */
export const buildNextSending = (
  table: string,
  message: PendingMessage,
  next: NextSending,
): UpdateItemCommandInput => ({
  TableName: table,
  Key: encodeItem({ id: message.id }),
  UpdateExpression: 'SET #state = :state, attempts = :attempts, dueAtMs = :dueAt',
  ConditionExpression: 'createdAtMs = :seen',
  ExpressionAttributeNames: { '#state': 'state' },
  ExpressionAttributeValues: encodeItem({
    ':state': next.state,
    ':attempts': next.attempts,
    ':dueAt': next.dueAt,
    ':seen': message.createdAt,
  }),
});

export type OutboxStore = ReturnType<typeof createOutboxStore>;

/** The messages that no queue has yet, in DynamoDB. Every method throws as those of the inbox do. */
export function createOutboxStore(client: Pick<DynamoDBClient, 'send'>, table: string) {
  /** A row that is gone or another one by now needs nothing of us. */
  const unlessChanged = async (doing: string, send: () => Promise<unknown>): Promise<void> => {
    try {
      await send();
    } catch (error) {
      if (!isConditionFailed(error)) throw translateError(error, doing);
    }
  };

  return {
    /** Removes a message that the queue has, unless its row is another one by now. */
    remove: (message: PendingMessage) =>
      unlessChanged('remove a message', () =>
        client.send(
          new DeleteItemCommand({
            TableName: table,
            Key: encodeItem({ id: message.id }),
            ConditionExpression: 'createdAtMs = :seen',
            ExpressionAttributeValues: encodeItem({ ':seen': message.createdAt }),
          }),
        ),
      ),
    /** Notes a failed sending, unless the row is another one by now. */
    postpone: (message: PendingMessage, next: NextSending) =>
      unlessChanged('postpone a message', () =>
        client.send(new UpdateItemCommand(buildNextSending(table, message, next))),
      ),
    /** Takes a row that nobody can read out of the way. */
    setAside: (id: string) =>
      unlessChanged('set a row aside', () =>
        client.send(
          new UpdateItemCommand({
            TableName: table,
            Key: encodeItem({ id }),
            UpdateExpression: 'SET #state = :stuck',
            ConditionExpression: 'attribute_exists(id)',
            ExpressionAttributeNames: { '#state': 'state' },
            ExpressionAttributeValues: encodeItem({ ':stuck': 'stuck' }),
          }),
        ),
      ),
    /** All rows, a page at a time. */
    async *pages(): AsyncGenerator<readonly OutboxRow[], void, undefined> {
      let from: WireItem | undefined;
      do {
        const page = await scan(client, table, from);
        yield page.rows;
        from = page.next;
      } while (from !== undefined);
    },
  };
}

async function scan(
  client: Pick<DynamoDBClient, 'send'>,
  table: string,
  from: WireItem | undefined,
): Promise<{ readonly rows: readonly OutboxRow[]; readonly next: WireItem | undefined }> {
  try {
    const { Items: items = [], LastEvaluatedKey: next } = await client.send(
      new ScanCommand({ TableName: table, ...(from === undefined ? {} : { ExclusiveStartKey: from }) }),
    );
    return { rows: items.map((item) => decodeOutboxRow(fromWire(item))), next };
  } catch (error) {
    throw translateError(error, 'read the outbox');
  }
}

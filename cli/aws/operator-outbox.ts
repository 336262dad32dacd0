import { GetCommand, UpdateCommand } from '@aws-sdk/lib-dynamodb';
import { buildNextSend, scanOutbox } from '../../lambda/adapters/dynamodb/outbox-store.ts';
import { isConditionFailed } from '../../lambda/adapters/dynamodb/translate-error.ts';
import { decodeOutboxDocument, type OutboxRow, type PendingMessage } from '../../lambda/core/outbox/outbox-row.ts';
import { explainError } from './explain-error.ts';
import { createOperatorTable, type DynamoTable } from './operator-table.ts';

export type OperatorOutbox = ReturnType<typeof createOperatorOutbox>;

/** Outbox operations for operator commands. Every method throws a UserError if DynamoDB fails. */
export function createOperatorOutbox(dynamoTable: DynamoTable) {
  const { client, table, isLocal } = dynamoTable;
  const { ask, size } = createOperatorTable(dynamoTable);

  return {
    /** All rows, a page at a time and in no order. */
    scan: (): AsyncIterable<readonly OutboxRow[]> =>
      scanOutbox(client, table, (error) =>
        explainError({ service: 'dynamodb', action: 'Scan', resource: `table ${table}`, isLocal }, error),
      ),
    read: (id: string): Promise<OutboxRow | undefined> =>
      ask('GetItem', async () => {
        const { Item } = await client.send(new GetCommand({ TableName: table, Key: { id }, ConsistentRead: true }));
        return Item === undefined ? undefined : decodeOutboxDocument(Item);
      }),
    size,
    /** Makes a stuck message due immediately and resets its count of failed sends, unless its row has changed. */
    makeDue: (message: PendingMessage): Promise<'due' | 'changed'> =>
      ask('UpdateItem', async () => {
        try {
          const rescheduled = { state: 'retry', attempts: 0, dueAt: message.createdAt } as const;
          await client.send(new UpdateCommand(buildNextSend(table, message, rescheduled)));
          return 'due';
        } catch (error) {
          if (isConditionFailed(error)) return 'changed';
          throw error;
        }
      }),
  };
}

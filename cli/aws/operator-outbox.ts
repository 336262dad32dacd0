import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { buildNextSending } from '../../lambda/adapters/dynamodb/outbox-store.ts';
import { isConditionFailed } from '../../lambda/adapters/dynamodb/translate-error.ts';
import { fromWire } from '../../lambda/adapters/dynamodb/wire-item.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import { decodeOutboxRow, type OutboxRow, type PendingMessage } from '../../lambda/core/outbox/outbox-row.ts';
import { createOperatorTable, type DynamoTable } from './operator-table.ts';

export type OperatorOutbox = ReturnType<typeof createOperatorOutbox>;

/** The outbox, as an operator reaches it. Every method throws a UserError when it cannot be reached. */
export function createOperatorOutbox(place: DynamoTable) {
  const { client, table } = place;
  const { ask, get, scan, size } = createOperatorTable(place);

  return {
    /** All rows, a page at a time and in no order. */
    async *scan(): AsyncIterable<readonly OutboxRow[]> {
      for await (const items of scan()) yield items.map((item) => decodeOutboxRow(fromWire(item)));
    },
    async read(id: string): Promise<OutboxRow | undefined> {
      const item = await get(encodeItem({ id }), true);
      return item === undefined ? undefined : decodeOutboxRow(fromWire(item));
    },
    size,
    /** Makes a stuck message due again since its commit, with no failed sending, unless its row is another one by now. */
    makeDue: (message: PendingMessage): Promise<'due' | 'changed'> =>
      ask('UpdateItem', async () => {
        try {
          const anew = { state: 'retry', attempts: 0, dueAt: message.createdAt } as const;
          await client.send(new UpdateItemCommand(buildNextSending(table, message, anew)));
          return 'due';
        } catch (error) {
          if (isConditionFailed(error)) return 'changed';
          throw error;
        }
      }),
  };
}

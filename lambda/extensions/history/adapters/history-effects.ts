/**
 * The effects of an event's last two applications. They are attributes of its history item, so they expire and are
 * erased with it, and commands need the payload policy to read them. Writing them needs no read and keeps the record's
 * revision.
 */
import { type DynamoDBClient, GetItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { isConditionFailed } from '../../../adapters/dynamodb/translate-error.ts';
import type { Effects } from '../records/effects.ts';
import { EFFECTS_ATTRIBUTES } from './history-item.ts';

export interface HistoryEffects {
  /** @returns `false` if nothing was written: the record does not exist, is erased, or already has these effects. */
  add(key: string, effects: Effects): Promise<boolean>;
  /** Newest first. It does not check whether the record is erased. */
  read(key: string): Promise<readonly Effects[]>;
}

/**
 * Each clause stops one race:
 * - the record's own write is still queued. An item without a record would be unreadable, and would never expire;
 * - an operator erased the event while its handler ran, or while this write was queued;
 * - this write is repeated, and would push out the effects of the application before it.
 */
const CONDITION =
  'attribute_exists(#record) AND NOT contains(#record, :erased) AND (attribute_not_exists(#last) OR #last <> :effects)';

/** The record is JSON, so text within it cannot look like this: its quotes are escaped. */
const ERASED = '"erased":{';

const NAMES = { '#last': EFFECTS_ATTRIBUTES[0], '#before': EFFECTS_ATTRIBUTES[1] };

export function createHistoryEffects(client: Pick<DynamoDBClient, 'send'>, TableName: string): HistoryEffects {
  const itemAt = (key: string) => ({ TableName, Key: { id: { S: key } } });
  return {
    async add(key, effects) {
      const update = new UpdateItemCommand({
        ...itemAt(key),
        UpdateExpression: 'SET #before = if_not_exists(#last, :none), #last = :effects',
        ConditionExpression: CONDITION,
        ExpressionAttributeNames: { ...NAMES, '#record': 'record' },
        ExpressionAttributeValues: {
          ':effects': { S: JSON.stringify(effects) },
          ':none': { NULL: true },
          ':erased': { S: ERASED },
        },
      });
      try {
        await client.send(update);
        return true;
      } catch (error) {
        if (isConditionFailed(error)) return false;
        throw error;
      }
    },
    async read(key) {
      const projection = { ProjectionExpression: '#last, #before', ExpressionAttributeNames: NAMES };
      const { Item = {} } = await client.send(
        new GetItemCommand({ ...itemAt(key), ...projection, ConsistentRead: true }),
      );
      const stored = EFFECTS_ATTRIBUTES.flatMap((name) => Item[name]?.S ?? []);
      // A queued write can arrive after that of a later application.
      return stored.map((text): Effects => JSON.parse(text)).toSorted((a, b) => b.at - a.at);
    },
  };
}

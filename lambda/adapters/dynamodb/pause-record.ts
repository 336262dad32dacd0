/** The pause record: one inbox item with an attribute for each paused topic, so that two commands cannot undo each other. */
import { type DynamoDBClient, GetItemCommand, type UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import { PAUSE_CACHE, type TopicPause } from '../../core/inbox/topic-pause.ts';
import type { Clock } from '../../core/ports.ts';
import { translateError } from './translate-error.ts';
import type { WireItem } from './wire-item.ts';

/** Commands leave out keys with this prefix, which rate limits also use. */
export const PAUSES_KEY: WireItem = { id: { S: 'rate:#pauses' } };

const PREFIX = 'topic:';

export const decodePauses = (item: WireItem = {}): readonly TopicPause[] =>
  Object.entries(item)
    .filter(([name]) => name.startsWith(PREFIX))
    .map(([name, { M: note = {} }]) => ({
      topic: name.slice(PREFIX.length),
      by: note['by']?.S ?? '',
      reason: note['reason']?.S ?? '',
      at: note['at']?.S ?? '',
    }))
    .toSorted((a, b) => a.topic.localeCompare(b.topic));

/** Pauses a topic, or without a note, resumes it. */
export const buildPause = (
  TableName: string,
  topic: string,
  note: Omit<TopicPause, 'topic'> | undefined,
): UpdateItemCommandInput => ({
  TableName,
  Key: PAUSES_KEY,
  ExpressionAttributeNames: { '#topic': `${PREFIX}${topic}` },
  ...(note === undefined
    ? { UpdateExpression: 'REMOVE #topic' }
    : { UpdateExpression: 'SET #topic = :note', ExpressionAttributeValues: encodeItem({ ':note': { ...note } }) }),
});

/** @throws OncehookError if DynamoDB fails. An older result is not used instead, because a pause may have begun since. */
export type ReadPauses = () => Promise<readonly TopicPause[]>;

export function createReadPauses(
  client: Pick<DynamoDBClient, 'send'>,
  TableName: string,
  clock: Pick<Clock, 'now'>,
): ReadPauses {
  let cache: { readonly readAt: number; readonly pauses: readonly TopicPause[] } | undefined;
  return async () => {
    const readAt = clock.now();
    if (cache !== undefined && readAt - cache.readAt < PAUSE_CACHE) return cache.pauses;
    try {
      const { Item } = await client.send(new GetItemCommand({ TableName, Key: PAUSES_KEY, ConsistentRead: true }));
      cache = { readAt, pauses: decodePauses(Item) };
      return cache.pauses;
    } catch (error) {
      throw translateError(error, 'read the paused topics');
    }
  };
}

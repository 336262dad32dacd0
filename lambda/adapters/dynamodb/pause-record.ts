/** The pause record: one inbox item with an attribute for each paused topic, so that two commands cannot undo each other. */
import { type DynamoDBClient, GetItemCommand, type UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import { PAUSE_CACHE, type Pauses, type TopicPause } from '../../core/inbox/topic-pause.ts';
import type { Clock } from '../../core/ports.ts';
import { type EpochMs, epochMs } from '../../core/time.ts';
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

/** Pauses a topic with a note, or resumes it at a time. */
export const buildPause = (
  TableName: string,
  topic: string,
  change: Omit<TopicPause, 'topic'> | EpochMs,
): UpdateItemCommandInput => ({
  TableName,
  Key: PAUSES_KEY,
  UpdateExpression: typeof change === 'number' ? 'SET resumedAtMs = :change REMOVE #topic' : 'SET #topic = :change',
  ExpressionAttributeNames: { '#topic': `${PREFIX}${topic}` },
  ExpressionAttributeValues: encodeItem({ ':change': change }),
});

/** @throws OncehookError if DynamoDB fails. An older result is not used instead, because a pause may have begun since. */
export type ReadPauses = () => Promise<Pauses>;

export function createReadPauses(
  client: Pick<DynamoDBClient, 'send'>,
  TableName: string,
  clock: Pick<Clock, 'now'>,
): ReadPauses {
  let cache: { readonly readAt: number; readonly pauses: Pauses } | undefined;
  return async () => {
    const readAt = clock.now();
    if (cache !== undefined && readAt - cache.readAt < PAUSE_CACHE) return cache.pauses;
    try {
      const { Item } = await client.send(new GetItemCommand({ TableName, Key: PAUSES_KEY, ConsistentRead: true }));
      cache = {
        readAt,
        pauses: { topics: decodePauses(Item), resumedAt: epochMs(Number(Item?.['resumedAtMs']?.N ?? 0)) },
      };
      return cache.pauses;
    } catch (error) {
      throw translateError(error, 'read the paused topics');
    }
  };
}

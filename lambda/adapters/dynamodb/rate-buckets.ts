/**
 * The buckets of rate limits. They are items of the inbox table, because that table has a TTL. Enabling one on another
 * table would make a failed deployment's rollback fail: DynamoDB allows one change of that setting in an hour.
 *
 * Each condition repeats the state that the change was chosen for, so two workers never get the same token or slot.
 */
import { type DynamoDBClient, UpdateItemCommand, type UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { assertNever } from '../../core/assert-never.ts';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import type { Bucket, BucketChange } from '../../core/queue/rate-bucket.ts';
import { days, type EpochMs, plus, toEpochSeconds } from '../../core/time.ts';
import { itemOf } from './send-commit.ts';
import { isConditionFailed, translateError } from './translate-error.ts';
import type { WireItem } from './wire-item.ts';

/** The attention index lists the buckets that have a schedule under this status, in one shard. */
export const SLOTS_STATUS = 'slots';
const SLOTS_ATTENTION = `${SLOTS_STATUS}#0`;

/** A bucket expires this long after its last change. At the lowest rate, a token is taken once a day. */
const KEPT = days(2);

export interface RateBuckets {
  /**
   * Makes one conditional update, and returns the bucket as it is afterwards.
   *
   * @throws OncehookError if DynamoDB fails.
   */
  update(
    key: string,
    change: BucketChange,
    now: EpochMs,
  ): Promise<{ readonly isWritten: boolean; readonly bucket: Bucket }>;
}

/** A missing bucket is full, and has no slots. */
export const decodeBucket = (item: WireItem | undefined): Bucket => ({
  fullAtUs: Number(item?.['fullAtUs']?.N ?? 0),
  lastSlotUs: Number(item?.['lastSlotUs']?.N ?? 0),
});

export const createRateBuckets = (client: Pick<DynamoDBClient, 'send'>, table: string): RateBuckets => ({
  async update(key, change, now) {
    try {
      const { Attributes: item } = await client.send(new UpdateItemCommand(buildUpdate(table, key, change, now)));
      return { isWritten: true, bucket: decodeBucket(item) };
    } catch (error) {
      if (!isConditionFailed(error)) throw translateError(error, 'apply the rate limit');
      return { isWritten: false, bucket: decodeBucket(itemOf(error)) };
    }
  },
});

function buildUpdate(table: string, key: string, change: BucketChange, now: EpochMs): UpdateItemCommandInput {
  const [update, condition, values] = expressionsOf(change);
  return {
    TableName: table,
    Key: encodeItem({ id: key }),
    UpdateExpression: `SET expiresAt = :expiresAt, ${update}`,
    ConditionExpression: condition,
    ExpressionAttributeValues: encodeItem({ ...values, ':expiresAt': toEpochSeconds(plus(now, KEPT)) }),
    ReturnValues: 'ALL_NEW',
    ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
  };
}

function expressionsOf(
  change: BucketChange,
): readonly [update: string, condition: string, values: Readonly<Record<string, number | string>>] {
  switch (change.kind) {
    case 'first-token': {
      const values = { ':now': change.nowUs, ':fullAt': change.fullAtUs, ':none': 0 };
      return change.abandonedUs === undefined
        ? [
            'fullAtUs = :fullAt, lastSlotUs = if_not_exists(lastSlotUs, :none)',
            'attribute_not_exists(id) OR fullAtUs <= :now',
            values,
          ]
        : [
            'fullAtUs = :fullAt, lastSlotUs = :none REMOVE attention',
            'attribute_not_exists(id) OR (fullAtUs <= :now AND lastSlotUs <= :now) OR fullAtUs <= :abandoned',
            { ...values, ':abandoned': change.abandonedUs },
          ];
    }
    case 'next-token': {
      const { intervalUs, fromUs, toUs, noSlotAfterUs = Number.MAX_SAFE_INTEGER } = change;
      return [
        'fullAtUs = fullAtUs + :interval',
        'fullAtUs BETWEEN :from AND :to AND lastSlotUs <= :lastSlot',
        { ':interval': intervalUs, ':from': fromUs, ':to': toUs, ':lastSlot': noSlotAfterUs },
      ];
    }
    case 'first-slot':
      return [
        'lastSlotUs = :at, attention = :attention',
        'lastSlotUs < :before',
        { ':at': change.atUs, ':before': change.beforeUs, ':attention': SLOTS_ATTENTION },
      ];
    case 'next-slot':
      return [
        'lastSlotUs = lastSlotUs + :interval, attention = :attention',
        'lastSlotUs >= :from',
        { ':interval': change.intervalUs, ':from': change.fromUs, ':attention': SLOTS_ATTENTION },
      ];
    default:
      return assertNever(change);
  }
}

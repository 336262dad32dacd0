import type { UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { attentionOf } from '../../lambda/adapters/dynamodb/inbox-item.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import type { InboxRow, OperatorPark } from '../../lambda/core/inbox/inbox-row.ts';
import { toIso } from '../../lambda/core/time.ts';

/**
 * Parks a failed row for an operator. The status stops it from overwriting a replay. The token stops it from parking an
 * event that was attempted meanwhile: the park would name an old token, so earlier messages would lift it.
 */
export const buildPark = (
  table: string,
  { key, claimToken }: InboxRow,
  { at, by, reason }: Omit<OperatorPark, 'isCurrent'>,
): UpdateItemCommandInput => ({
  TableName: table,
  Key: encodeItem({ id: key }),
  UpdateExpression:
    'SET #status = :parked, attention = :attention, operatorPark = :park REMOVE lastError.nextAttemptAt, lastError.retryUntil',
  ConditionExpression: 'claimToken = :token AND #status = :failed',
  ExpressionAttributeNames: { '#status': 'status' },
  ExpressionAttributeValues: encodeItem({
    ':parked': 'parked',
    ':attention': attentionOf('parked', key),
    ':park': { at: toIso(at), by, reason, claimToken },
    ':token': claimToken,
    ':failed': 'failed',
  }),
  ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
});

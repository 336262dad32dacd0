import type { UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { attentionOf } from '../../lambda/adapters/dynamodb/inbox-item.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import type { InboxRow, OperatorPark } from '../../lambda/core/inbox/inbox-row.ts';
import { toIso } from '../../lambda/core/time.ts';

/**
 * Builds the update that parks a failed row for an operator. The status condition stops the update from overwriting a
 * replay. The claim token condition stops it from parking an event that was attempted in the meantime: the row would
 * record an outdated token with the park, so messages already in the queue would unpark the event.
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

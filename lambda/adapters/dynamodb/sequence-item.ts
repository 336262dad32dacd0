import type { Update } from '@aws-sdk/client-dynamodb';
import { OncehookError } from '../../core/errors.ts';
import type { EventOrder } from '../../core/inbox/order.ts';
import type { SequenceEntry, StoredSequence } from '../../core/inbox/sequence.ts';
import type { WireItem } from './wire-item.ts';

/** The format version of a sequence row. A row without `v` is version 1. */
const VERSION = '1';

/**
 * Advances a sequence, or fails the commit if a newer event was applied. The last clause admits the event that set the
 * current number, so that an operator's replay is not superseded by itself.
 */
export const buildAdvanceSequence = (table: string, { key, holder }: SequenceEntry, order: EventOrder): Update => ({
  TableName: table,
  Key: { resource: { S: key } },
  UpdateExpression: 'SET lastSequence = :sequence, eventId = :eventId, v = :version',
  ConditionExpression:
    `attribute_not_exists(lastSequence) OR lastSequence ${order.tie === 'apply' ? '<=' : '<'} :sequence ` +
    'OR (lastSequence = :sequence AND eventId = :eventId)',
  ExpressionAttributeValues: {
    ':sequence': { N: order.sequence },
    ':eventId': { S: holder },
    ':version': { N: VERSION },
  },
  ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
});

/** @throws OncehookError `ROW_UNREADABLE` for an unknown version or shape. */
export function decodeSequence({ v, lastSequence, eventId }: WireItem): StoredSequence {
  if ((v?.N ?? VERSION) === VERSION && lastSequence?.N !== undefined) {
    return { sequence: lastSequence.N, holder: eventId?.S ?? '' };
  }
  throw new OncehookError('ROW_UNREADABLE', `a sequence row is not in format version ${VERSION}`, { retryable: false });
}

import type { Update } from '@aws-sdk/client-dynamodb';
import { decodeItem, encodeItem } from '../../core/encoding/attribute-value.ts';
import { OncehookError } from '../../core/errors.ts';
import type { EventOrder } from '../../core/inbox/order.ts';
import { newerSeconds, type SequenceEntry, type SequenceReset, type SequenceRow } from '../../core/inbox/sequence.ts';
import { fromWire, type WireItem } from './wire-item.ts';

/** The format version of a sequence row. A row without `v` is version 1. */
const VERSION = '1';

/**
 * Advances a sequence, or fails the commit if a newer event was applied. The last clause admits the event that set the
 * current number, so that an operator's replay is not superseded by itself. A time in milliseconds must also not
 * overwrite a later time in seconds.
 */
export function buildAdvanceSequence(
  table: string | undefined,
  { key, holder }: SequenceEntry,
  order: EventOrder,
): Update {
  const seconds = newerSeconds(order);
  return {
    TableName: table,
    Key: { resource: { S: key } },
    UpdateExpression: 'SET lastSequence = :sequence, eventId = :eventId, v = :version',
    ConditionExpression:
      `attribute_not_exists(lastSequence) OR lastSequence ${order.tie === 'apply' ? '<=' : '<'} :sequence ` +
      (seconds === undefined ? '' : 'AND NOT (lastSequence BETWEEN :from AND :to AND eventId <> :eventId) ') +
      'OR (lastSequence = :sequence AND eventId = :eventId)',
    ExpressionAttributeValues: {
      ':sequence': { N: order.sequence },
      ':eventId': { S: holder },
      ':version': { N: VERSION },
      ...(seconds && { ':from': { N: seconds.from }, ':to': { N: seconds.to } }),
    },
    ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
  };
}

/** Sets a sequence and appends the audit record, unless an event has advanced it since it was `seen`. */
export const buildResetSequence = (
  table: string,
  key: string,
  seen: SequenceRow | undefined,
  reset: SequenceReset,
): Update => ({
  TableName: table,
  Key: { resource: { S: key } },
  UpdateExpression:
    'SET lastSequence = :sequence, eventId = :eventId, v = :version, resets = list_append(if_not_exists(resets, :none), :reset)',
  ConditionExpression:
    seen === undefined ? 'attribute_not_exists(lastSequence)' : 'lastSequence = :seen AND eventId = :holder',
  ExpressionAttributeValues: {
    ':sequence': { N: reset.to.sequence },
    ':version': { N: VERSION },
    ...encodeItem({ ':eventId': reset.to.holder, ':none': [], ':reset': [reset] }),
    ...(seen !== undefined && { ':seen': { N: seen.sequence }, ':holder': { S: seen.holder } }),
  },
});

/** @throws OncehookError `ROW_UNREADABLE` for an unknown version or shape. */
export function decodeSequence({ v, lastSequence, eventId, resets }: WireItem): SequenceRow {
  if ((v?.N ?? VERSION) === VERSION && lastSequence?.N !== undefined) {
    const audit = resets && (decodeItem(fromWire({ resets })) as Pick<SequenceRow, 'resets'>);
    return { sequence: lastSequence.N, holder: eventId?.S ?? '', ...audit };
  }
  throw new OncehookError('ROW_UNREADABLE', `a sequence row is not in format version ${VERSION}`, { retryable: false });
}

/** The key of the item that has the attribute `stopped` while a repair is stopped. No source name contains a colon. */
export const repairSwitchKey = (name: string): WireItem => ({ resource: { S: `repair:#${name}` } });

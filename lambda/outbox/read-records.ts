import type { AttributeValue, Item } from '../core/encoding/attribute-value.ts';
import { decodeOutboxRow } from '../core/outbox/outbox-row.ts';
import { valueAt } from '../core/unknown-value.ts';
import type { StreamRecord } from './dispatch-batch.ts';

/**
 * Returns the stream records that have a new image. The mapping's filter passes only new rows, and a record without an
 * image is a deletion, which has nothing to send.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-ddb.html
 */
export function readRecords(event: unknown): readonly StreamRecord[] {
  const records = valueAt(event, ['Records']);
  if (!Array.isArray(records)) throw new TypeError('expected a DynamoDB stream event');
  return records.flatMap((record: unknown) => {
    const change = valueAt(record, ['dynamodb']);
    const image = valueAt(change, ['NewImage']);
    if (typeof image !== 'object' || image === null) return [];
    return [{ sequenceNumber: String(valueAt(change, ['SequenceNumber']) ?? ''), row: decodeOutboxRow(toItem(image)) }];
  });
}

/** A stream image differs from an item only in binary values, which are base64. Outbox rows have none. */
const toItem = (image: object): Item =>
  Object.fromEntries(Object.entries(image).map(([name, value]) => [name, value as AttributeValue]));

import { describe, expect, it } from 'vitest';
import { splitToFit } from '../../mappings/queue-batches.ts';
import { buildQueueRecord } from '../../mappings/queue-record.ts';

const aRecord = (MessageId: string) => buildQueueRecord({ MessageId, Body: 'ü"'.repeat(20) }, 'arn', 'us-east-1');
const eventOf = (records: readonly unknown[]) => Buffer.byteLength(JSON.stringify({ Records: records }));
const idsOf = (batches: ReturnType<typeof splitToFit>) => batches.map((batch) => batch.map((each) => each.messageId));

describe('splitToFit', () => {
  const records = ['a', 'b', 'c'].map(aRecord);

  it('keeps records in one batch until they exceed the byte limit', () => {
    const largest = eventOf(records) + 1;

    expect(idsOf(splitToFit(records, largest))).toEqual([['a', 'b', 'c']]);
    expect(idsOf(splitToFit(records, largest - 1))).toEqual([['a', 'b'], ['c']]);
  });

  it('puts each oversized record in its own batch instead of dropping it', () => {
    expect(idsOf(splitToFit(records, 10))).toEqual([['a'], ['b'], ['c']]);
    expect(splitToFit([])).toEqual([]);
  });
});

import { expect, it } from 'vitest';
import { createReadRecords } from '../../../lambda/adapters/dynamodb/read-records.ts';
import { createManualClock } from '../../support/manual-clock.ts';

it('retries the keys that a DynamoDB batch read left unprocessed, with exponential backoff', async () => {
  const clock = createManualClock();
  const item = { id: { S: 'stripe#evt_1' } };
  const responses = [
    ...Array(3).fill({ UnprocessedKeys: { inbox: { Keys: [item] } } }),
    { Responses: { inbox: [item] } },
  ];
  const client = { send: (async () => responses.shift()) as never };

  const rows = await createReadRecords(client, 'inbox', clock, () => 0.5)([item.id.S]);

  expect([...rows.keys()]).toEqual([item.id.S]);
  expect(clock.waits).toEqual([25, 50, 100]);
});

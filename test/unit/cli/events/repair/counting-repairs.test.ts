import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { eventPartitions } from '../../../../../lambda/extensions/history/records/timeline.ts';
import { TABLES } from '../../../../support/config.ts';
import { aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';

const STOP = ['events', 'repair', 'tenfold', '--stop'];

/** One page of a search queries each partition of the time index. */
const PARTITIONS = eventPartitions().length;

/** The repairs of `bad` events are queued, and `good` events arrived before those. */
async function aQueuedRepair(good: number, bad: number) {
  const h = await aLedger();
  for (const [release, length] of Object.entries({ good, bad })) {
    h.release(release);
    await h.pay(...Array.from({ length }, (_, n) => `${release}${n}`));
  }
  h.release('fixed', TENFOLD);
  await h.run('events repair tenfold --release bad --rate 1000 --yes');
  return h;
}

it('confirms the stop before it counts, and reads over 100 repairs in one page of the index', async () => {
  const h = await aQueuedRepair(0, 101);
  const operator = h.operate();
  const printedAtQuery: (string | undefined)[] = [];
  h.stage.intercept(({ name }) => void (name === 'QueryCommand' && printedAtQuery.push(operator.printed.at(-1))));

  await operator.run(...STOP);

  expect(operator.printed[1]).toContain('101 waiting');
  expect(printedAtQuery).toEqual(Array(PARTITIONS).fill('The repair tenfold is stopped.'));
});

it('does not read the index before the oldest repaired event', async () => {
  const h = await aQueuedRepair(2, 2);
  const history = await h.deployment.history();
  const read: string[] = [];
  const query: NonNullable<typeof history>['query'] = async (range) => {
    const entries = (await history?.query(range)) ?? [];
    read.push(...entries.map(({ key }) => key));
    return entries;
  };
  Object.assign(h.deployment, { history: async () => ({ ...history, query }) });

  const { printed } = await h.run(STOP.join(' '));

  expect([printed[1], read.filter((key) => key.includes('good'))]).toEqual([expect.stringContaining('2 waiting'), []]);
});

it('counts older repairs before an undo, because the CLI of release 0.4.0 does not record their time', async () => {
  const h = await aQueuedRepair(0, 2);
  h.release('undo', { repairs: { ...TENFOLD.repairs, undo: { paid: credit(9) } } });
  await h.stage.client.send(
    new UpdateItemCommand({
      TableName: TABLES.sequences,
      Key: { resource: { S: 'repairs:#sources' } },
      UpdateExpression: 'SET #oldest = :now',
      ExpressionAttributeNames: { '#oldest': 'repair:tenfold:ledger#oldest' },
      ExpressionAttributeValues: { ':now': { N: String(h.clock.now()) } },
    }),
  );

  const { code, notes } = await h.run('events repair undo --source repair:tenfold:ledger --yes');

  expect([code, notes]).toEqual([2, expect.stringContaining('2 waiting')]);
});

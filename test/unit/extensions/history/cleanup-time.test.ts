/** History's cleanup ends within the worker's timeout, and its runs together reach every unfinished row. */
import { expect, it } from 'vitest';
import { days, seconds } from '../../../../lambda/core/time.ts';
import { createWorkFunction } from '../../../../lambda/entry/work-function.ts';
import { anAddressee, STREET } from '../../../support/history/an-addressee.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { EVENTS } from '../../../support/receiver.ts';

type Shop = Awaited<ReturnType<typeof anAddressee>>;

/** A message was discarded 32 days ago, so the pass must remove its steps. One event has been parked for as long. */
async function anOldDiscard(): Promise<Shop> {
  const h = await anAddressee();
  await h.park('receipt');
  await h.discard('receipt');
  await h.deliver('parked', 'broken');
  await (await h.deployment.parked()).list('events');
  h.clock.advance(days(32));
  return h;
}

/** Makes each page of the attention index take this long, as its rows would. */
function slowPages(h: Shop, ms: number): void {
  h.stage.intercept(({ input }) => {
    if ('IndexName' in input && 'TableName' in input && input.TableName === 'inbox') h.clock.advance(ms);
    return undefined;
  });
}

/** Runs the cleanup every five minutes. As on Lambda, a timeout replaces the instance. @returns the number of timeouts. */
async function runCleanups(h: Shop, count: number, timeoutMs: number): Promise<number> {
  let timeouts = 0;
  for (let run = 0; run < count; run += 1) {
    const startedAt = h.clock.now();
    await h.cleanUp(timeoutMs);
    if (h.clock.now() - startedAt > timeoutMs) {
      timeouts += 1;
      h.deployWorker(createWorkFunction);
    }
    h.clock.advance(seconds(300));
  }
  return timeouts;
}

it('ends in time and forgets an old discard, although a backlog makes the pass and the listing of parked work slow', async () => {
  const h = await anOldDiscard();
  const { list } = h.objects;
  // The keeper lists about 50,000 items in this time.
  const slowList: typeof list = (...input) => list(...input).finally(() => h.clock.advance(seconds(17)));
  Object.assign(h.objects, { list: slowList });
  slowPages(h, seconds(1.5));

  const timeouts = await runCleanups(h, 6, seconds(25));

  expect([timeouts, await h.placesOf(STREET)]).toEqual([0, []]);
});

it.each([3, 4, 5])('forgets an old discard in one run, if the timeout is %i seconds', async (timeout) => {
  const h = await anOldDiscard();
  slowPages(h, 10);

  const timeouts = await runCleanups(h, 1, seconds(timeout));

  expect([timeouts, await h.placesOf(STREET)]).toEqual([0, []]);
});

it('reviews a page in each run, even if the other steps leave less time than it reserves', async () => {
  const h = await anOldDiscard();

  await runCleanups(h, 25, seconds(1));

  expect(await h.placesOf(STREET)).toEqual([]);
});

it('parks an event that SQS has deleted, although the walk over parked events uses all of each run', async () => {
  const h = await createTestSystem();
  await h.deliver('parked', 'broken');
  await h.deliver('lost', 'paid', {}, 'queued');
  for (const { id } of h.queues.messages(EVENTS)) h.queues.delete(EVENTS, id);
  h.stage.intercept(({ input }) => {
    if ('IndexName' in input && JSON.stringify(input).includes('"parked#')) h.clock.advance(seconds(120));
    return undefined;
  });

  await h.passDays(15);

  expect((await h.json('dlq list')).map(({ eventId }) => eventId).toSorted()).toEqual(['lost', 'parked']);
});

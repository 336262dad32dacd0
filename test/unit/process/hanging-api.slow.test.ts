import { describe, expect, it } from 'vitest';
import { hours, seconds } from '../../../lambda/core/time.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { aHangingApi, CURRENT, PLACES } from '../../support/flows/a-hanging-api.ts';
import { startPglite } from '../../support/pglite.ts';

type Outage = Awaited<ReturnType<typeof aHangingApi>>;

const WAITS: Readonly<Record<string, string>> = { hook: 'outside any step', schema: 'in its schema' };

const keysOf = ({ api }: Outage): number => new Set(api.calls.map(({ key }) => key)).size;
const hoursOfCalls = ({ api: { calls } }: Outage): number => ((calls.at(-1)?.at ?? 0) - (calls[0]?.at ?? 0)) / hours(1);

/** Waits out the longest delay between two attempts. */
async function recover(h: Outage): Promise<void> {
  h.api.state = 'works';
  await h.pass(hours(4.5));
  expect([await h.unfinished(), h.reasons(), keysOf(h), await h.next()]).toEqual([undefined, [], 1, false]);
}

describe.each(PLACES)('a call that hangs (%s)', (place) => {
  it('finishes once, under one key, if the API recovers after six hours', async () => {
    const h = await aHangingApi(place);
    await h.start();
    await h.pass(hours(6));
    const hung = h.api.calls.length;

    await recover(h);

    expect(hung).toBeGreaterThanOrEqual(5);
    expect([await h.effects(), h.api.calls.length]).toEqual([1, hung + 1]);
  });

  it('is made about ten times, until retryFor ends, and is then parked once', async () => {
    const h = await aHangingApi(place);
    await h.start();

    await h.pass(hours(21));

    expect(hoursOfCalls(h)).toBeCloseTo(20, 0);
    expect(h.api.calls.length).toBeOneOf([9, 10, 11, 12]);
    expect(h.reasons()).toEqual(['retry-period-ended']);
    expect(await h.unfinished()).toMatchObject({ status: 'parked', lastError: { name: 'AttemptTimedOut' } });
  });

  // `maxAttempts` does not limit the consumer, which always has a retry period.
  it.skipIf(place === 'message')(
    'is parked as crashes after maxAttempts without retryFor, and the error says where it waited',
    async () => {
      const h = await aHangingApi(place, { retries: {} });
      await h.start();

      await h.pass(hours(2));

      const message = expect.stringContaining(WAITS[place] ?? 'in step charge-card');
      expect([h.api.calls.length, h.reasons()]).toEqual([5, ['crashes']]);
      expect(await h.unfinished()).toMatchObject({ lastError: { name: 'Crashed', message } });
    },
  );

  it('excuses no later crash', async () => {
    const h = await aHangingApi(place);
    await h.start();

    h.api.state = 'crashes';
    await h.pass(hours(2));

    expect([h.api.calls.length, h.reasons()]).toEqual([1 + 5, ['crashes']]);
  });
});

it.each(['queued', 'message'] as const)('retries a hanging call for the longest period (%s)', async (place) => {
  const h = await aHangingApi(place, { retries: { retryFor: hours(72) } });
  await h.start();

  await h.pass(hours(74));

  expect([hoursOfCalls(h), h.reasons()]).toEqual([expect.closeTo(72, 0), ['retry-period-ended']]);
});

it.each([
  ['message', true],
  ['queued', false],
] as const)("names consumeTimeoutSeconds only in a consumer's timeout (%s)", async (place, isNamed) => {
  const h = await aHangingApi(place);

  await h.start();

  expect(JSON.stringify(await h.unfinished()).match(/AttemptTimedOut|consumeTimeoutSeconds/g)).toHaveLength(
    isNamed ? 2 : 1,
  );
});

it('says that the handler had ended without awaiting the step that hangs', async () => {
  const h = await aHangingApi('queued');
  h.deploy(CURRENT, { on: { paid: async (event, work) => void h.charge(event, work) } });

  await h.start();

  const message = expect.stringMatching(/step charge-card.+without awaiting/);
  expect(await h.unfinished()).toMatchObject({ lastError: { name: 'AttemptTimedOut', message } });
});

it('says the same of a step that prepare did not await', async () => {
  await using pglite = await startPglite();
  await pglite.exec(schemaSql());
  const h = await aHangingApi('inline');
  const paid = postgres(() => fromPglite(pglite)).handler({
    prepare: async (event, work) => void h.charge(event, work),
    apply: async () => {},
  });
  h.deploy(CURRENT, { on: { paid } });

  await h.start();

  expect(await h.unfinished()).toMatchObject({ lastError: { message: expect.stringContaining('without awaiting') } });
});

it("applies a SQL handler's event once after its prepare has hung for six hours", async () => {
  await using pglite = await startPglite();
  await pglite.exec(`${schemaSql()}; create table credits (id text)`);
  const h = await aHangingApi('inline');
  const paid = postgres(() => fromPglite(pglite)).handler({
    prepare: h.charge,
    apply: async ({ id }, work) => void (await work.tx.query('insert into credits values ($1)', [id])),
  });
  h.deploy(CURRENT, { on: { paid } });
  await h.start();
  await h.pass(hours(6));
  expect(await h.unfinished()).toMatchObject({ lastError: { message: expect.stringContaining('step charge-card') } });

  await recover(h);

  expect((await pglite.query('table credits')).rows).toEqual([{ id: 'e1' }]);
});

describe('an inline event that hangs and is delivered again', () => {
  async function redeliver(h: Outage, afterSeconds: readonly number[]): Promise<readonly number[]> {
    const statuses = [await h.deliver()];
    for (const wait of afterSeconds) {
      await h.pass(seconds(wait));
      statuses.push(await h.deliver());
    }
    return statuses;
  }
  const NINE_TIMES = [0, 5, 30, 60, 300, 900, 1800, 3600, 7200];

  it.each([[[0]], [NINE_TIMES]])('after %j seconds is acknowledged, and finishes once', async (waits) => {
    const h = await aHangingApi('inline');

    expect(await redeliver(h, waits)).toEqual([503, ...waits.map(() => 200)]);
    await h.pass(hours(6));
    await recover(h);

    expect(await h.effects()).toBe(1);
  });

  it('nine times has one schedule and one dead letter', async () => {
    const h = await aHangingApi('inline');
    await redeliver(h, NINE_TIMES);

    await h.pass(hours(18));

    expect(h.api.calls.length).toBeLessThanOrEqual(13);
    expect([hoursOfCalls(h), h.reasons()]).toEqual([expect.closeTo(20, 0), ['retry-period-ended']]);
  });

  it.each([{}, { retryFor: hours(1) }])(
    'after it was parked (%j) is acknowledged, so that the provider stops restarting it',
    async (retries) => {
      const h = await aHangingApi('inline', { retries });

      expect(await redeliver(h, [7200])).toEqual([503, 200]);
      h.api.state = 'works';
      await h.pass(seconds(5));

      expect([await h.effects(), h.reasons().length]).toEqual([1, 1]);
    },
  );

  it('under ask-provider is never queued, and runs once for each delivery', async () => {
    const h = await aHangingApi('inline', { retries: { onFailure: 'ask-provider' } });

    expect([await redeliver(h, [5, 3600]), h.queued(), h.api.calls.length]).toEqual([[503, 503, 503], [], 3]);
    h.api.state = 'works';
    await h.pass(seconds(5));

    expect([await h.deliver(), await h.effects(), keysOf(h)]).toEqual([200, 1, 1]);
  });
});

describe('a call that acts and then hangs', () => {
  it.each([
    ['inline', []],
    ['inline', [0]],
    ['inline', [2, 10]],
    ['queued', [0, 2]],
    ['message', []],
    ['repair', []],
  ] as const)(
    'is not repeated if alreadyDone finds it 30 seconds after the limit (%s, delivered again after %j seconds)',
    async (place, waits) => {
      for (const retries of [{}, { retryFor: hours(20) }]) {
        const h = await aHangingApi(place, { retries, foundAfterMs: seconds(30) });
        await h.start();
        for (const wait of waits) await h.pass(seconds(wait)).then(h.deliver);

        await h.pass(hours(1));

        expect([h.api.calls.length, await h.effects()]).toEqual([1, 1]);
      }
    },
  );

  it.each(['inline', 'queued', 'repair'] as const)('is not repeated with maxAttempts: 1 (%s)', async (place) => {
    const h = await aHangingApi(place, { maxAttempts: 1 });
    await h.start();

    await h.pass(hours(1));
    if (place === 'inline') expect(await h.deliver()).toBe(200);
    await h.pass(hours(21));

    expect([h.api.calls.length, h.reasons()]).toEqual([1, ['crashes']]);
  });
});

import { expect, it } from 'vitest';
import type { IndexEntry } from '../../../../../cli/aws/operator-history.ts';
import { requireHistory } from '../../../../../cli/records/event-services.ts';
import { listEvents } from '../../../../../cli/records/list-events.ts';
import { searchHistory } from '../../../../../cli/records/search-history.ts';
import { newRecord } from '../../../../../lambda/extensions/history/records/history-record.ts';
import { indexKeysOf } from '../../../../../lambda/extensions/history/records/timeline.ts';
import { aTenantLedger } from '../../../../support/history/a-tenant-ledger.ts';

/**
 * History has `count` records, of which every `nth` belongs to `acme`. They are added to the table's responses, because
 * writing them would take too long. A round is a group of concurrent requests, and takes a second.
 */
async function aLargeHistory(count: number, nth: number) {
  const h = await aTenantLedger();
  const receivedAt = h.clock.now();
  const entries = Array.from({ length: count }, (_, n) => {
    const key = `ledger/${n % nth === 0 ? 'acme' : 'acme2'}#e${n}`;
    // The timelines differ in density, so their pages end at different times.
    return { key, ...indexKeysOf(n % 7 === 0 ? 'ignored' : 'other', key, receivedAt - count + n, undefined) };
  });
  const partitions = Map.groupBy(entries, ({ partition }) => partition);
  let rounds = 0;
  let round: Promise<void> | undefined;
  let requests = 0;
  function joinRound(): Promise<void> {
    requests += 1;
    round ??= new Promise<void>((resolve) => setImmediate(resolve)).then(() => {
      round = undefined;
      rounds += 1;
      h.clock.advance(1000);
    });
    return round;
  }
  h.stage.intercept(() => ({ wait: joinRound() }));
  const history = {
    ...requireHistory(h.services).history,
    async query({ partition = '', from = '0', to = 'z', newestFirst = false, limit = 0 }): Promise<IndexEntry[]> {
      await joinRound();
      const found = partitions.get(partition)?.filter(({ position }) => position >= from && position <= to) ?? [];
      return (newestFirst ? found.reverse() : found).slice(0, limit);
    },
    async readMany(keys: readonly string[]) {
      if (keys.length > 0) await joinRound();
      return new Map(keys.map((key) => [key, newRecord(key, { types: ['paid'], receivedAt }, 'forever')]));
    },
  };
  h.deployment.history = async () => history;
  const keys = entries.map(({ key }) => key).filter((key) => key.includes('/acme#'));
  return { run: h.run, services: { ...h.services, history }, keys, rounds: () => rounds, requests: () => requests };
}

it.each([
  ['events list --tenant acme', '20 events.'],
  ['events park --tenant acme --yes', '0 events to park.'],
  ['events park --messages --tenant acme --yes', 'to park.'],
])('%s searches 20,000 records in at most 25 rounds of requests, and reports progress', async (line, summary) => {
  const h = await aLargeHistory(20_000, 1000);

  const { code, notes } = await h.run(line);

  expect(h.rounds()).toBeLessThanOrEqual(25);
  expect([code, notes]).toEqual([0, expect.stringContaining(summary)]);
  expect(notes).toMatch(/Still searching history, now at 2026-11-30T23:59:\d\d/);
});

it.each([false, true])(
  "finds each of a tenant's events once, also from the cursor of each page (oldest first: %s)",
  async (oldestFirst) => {
    const { services, keys } = await aLargeHistory(10_000, 11);
    const search = { tenant: 'acme', oldestFirst };

    const whole: string[] = [];
    for await (const { events } of searchHistory(services, search))
      whole.push(...events.map(({ record }) => record.key));
    const resumed: string[] = [];
    let cursor: string | undefined;
    do {
      for await (const page of searchHistory(services, { ...search, cursor })) {
        resumed.push(...page.events.map(({ record }) => record.key));
        cursor = page.cursor;
        break;
      }
    } while (cursor !== undefined);

    expect(whole).toEqual(oldestFirst ? keys : keys.toReversed());
    expect(resumed).toEqual(whole);
  },
);

it('says how far back a page without a match has read, until the search ends', async () => {
  const { services } = await aLargeHistory(6000, 1000);

  const first = await listEvents(services, { tenant: 'quiet' });
  const last = await listEvents(services, { tenant: 'quiet', cursor: first.cursor });

  expect(first).toMatchObject({ events: [], searchedTo: expect.stringMatching(/^2026-11-30T23:59:55/) });
  expect(last).toEqual({ events: [], cursor: undefined });
});

it('counts the events without tags among the oldest 1,000, and says so', async () => {
  const h = await aLargeHistory(1500, 1);

  expect((await h.run('events list --tag cus_7')).notes).toContain('cannot find: 1000 of the oldest 1000.');
});

it('searches the payloads of 20,000 records in at most 1,000 requests, and reports progress', async () => {
  const h = await aLargeHistory(20_000, 1);

  const { code, notes } = await h.run('events list --payload-value ann@example.com');

  expect(h.requests()).toBeLessThanOrEqual(1000);
  expect([code, notes]).toEqual([2, expect.stringMatching(/Still searching.*Could not search 20000 events/s)]);
});

/** The record that the receiver creates beside the claim of a recent event. */
import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, hmac } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem, HISTORY_QUEUE, isHistoryCall, noise } from '../../../support/history/test-system.ts';
import type { Call } from '../../../support/memory-dynamodb/interception.ts';

const ERASE = 'events erase shop e1 --reason request --yes';
const NEVER = new Promise<void>(() => {});
const isClaim = ({ name }: Call): boolean => name === 'PutItemCommand';
const isCommit = ({ name }: Call): boolean => name === 'TransactWriteItemsCommand';

async function aShop() {
  const during = { handler: async (): Promise<unknown> => undefined };
  const paid: Handler = async (_event, work) => {
    await during.handler();
    const add = { UpdateExpression: 'ADD effects :one', ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: 'all' }, ...add } });
  };
  const provider = hmac({ ...SHOP, uniqueIds: true, eventTime: { from: '$.at', unit: 'ms' } });
  const shopWith = (on: Record<string, Handler>) => defineSources({ shop: { provider, on } });
  const h = await createTestSystem({ sources: shopWith({ paid }) });
  const at = h.clock.now();
  /** Each delivery reaches a new instance, because one that has seen the event writes no early record. */
  function send(more: object = {}) {
    h.setRelease(undefined);
    return h.deliver('e1', 'paid', { at, email: 'ann@example.com', ...more });
  }
  const sentSince = (start: number) =>
    h.stage.calls
      .slice(start)
      .filter(({ name }) => name !== 'ScanCommand')
      .map((call) => (isHistoryCall(call) ? 'history' : isClaim(call) ? 'claim' : 'commit'));
  return {
    ...h,
    during,
    send,
    setHandler: (isDeployed: boolean) => h.deploySources(shopWith(isDeployed ? { paid } : { other: paid })),
    status: async () => (await h.json('events show shop e1'))[0]?.status,
    body: async () => (await h.run('events show shop e1 --body')).body,
    hasPayload: async () => (await h.items()).some((item) => 'payload' in item),
    async requestsOf(act: () => Promise<unknown>) {
      const start = h.stage.calls.length;
      await act();
      return sentSince(start).toSorted();
    },
    /** Starts a delivery whose matching requests never arrive, and returns when it has left these items. */
    async crash(isLost: (call: Call) => boolean, left: { records: number; rows: number }, more: object = {}) {
      const count = async () => ({ records: (await h.items()).length, rows: (await h.stage.items('inbox')).length });
      const lost = Promise.withResolvers<void>();
      h.stage.intercept((call) => {
        if (!isLost(call) || call.name === 'ScanCommand') return undefined;
        lost.resolve();
        return { wait: NEVER };
      });
      void send(more);
      await lost.promise;
      await expect.poll(count, { interval: 1 }).toEqual(left);
      h.stage.intercept(undefined);
      // The lease ends.
      h.clock.advance(20_000);
    },
  };
}

describe('a recent event', () => {
  it.each([
    ['a small body', {}],
    ['a body of 20 KB that compresses well', { notes: 'paid in full. '.repeat(1500) }],
  ])('with %s gets its record before its claim has a response', async (_what, more) => {
    const h = await aShop();
    const claim = Promise.withResolvers<void>();
    h.stage.intercept((call) => (isClaim(call) ? { wait: claim.promise } : undefined));

    const requests = await h.requestsOf(async () => {
      const sent = h.send(more);
      await expect.poll(h.hasPayload, { interval: 1, timeout: 5000 }).toBe(true);
      claim.resolve();
      await sent;
    });

    expect(requests).toEqual(['claim', 'commit', 'history']);
    expect([await h.status(), await h.body()]).toEqual(['processed', expect.stringContaining('ann@example.com')]);
  });

  it('with a body that needs its own object is recorded only after its claim', async () => {
    const h = await aShop();

    await h.crash(isClaim, { records: 0, rows: 0 }, { notes: noise(30_000) });

    expect(h.stored.size).toBe(0);
  });

  it('costs a duplicate one more request for ten minutes, which changes nothing', async () => {
    const h = await aShop();
    await h.send();
    const items = await h.items();

    expect(await h.requestsOf(() => h.send({ email: 'other' }))).toEqual(['claim', 'history']);
    h.clock.advance(600_000);
    expect(await h.requestsOf(h.send)).toEqual(['claim']);
    expect(await h.items()).toEqual(items);
  });

  it('keeps the applied body if the delivery that lost the claim created the record', async () => {
    const h = await aShop();
    const claim = Promise.withResolvers<void>();
    h.stage.intercept((call) => (isClaim(call) ? { wait: claim.promise } : undefined));
    const loser = h.send({ email: 'loser' });
    await expect.poll(h.hasPayload, { interval: 1 }).toBe(true);
    h.stage.intercept(undefined);

    await h.send({ email: 'winner' });
    claim.resolve();
    await loser;

    expect([await h.effects(), await h.body()]).toEqual([1, expect.stringContaining('winner')]);
  });

  it('is applied during a history outage, and recorded with the applied body after it', async () => {
    const h = await aShop();
    h.setOutage(true);
    await h.send();
    await h.send({ email: 'other' });
    h.setOutage(false);

    await h.workAll(HISTORY_QUEUE);

    expect([await h.effects(), await h.body()]).toEqual([1, expect.stringContaining('ann@example.com')]);
  });
});

it.each<[string, (call: Call) => boolean, number, number]>([
  ['before both writes', (call) => isClaim(call) || isHistoryCall(call), 0, 0],
  ['after the record only', isClaim, 1, 0],
  ['after the claim only', isHistoryCall, 0, 1],
  ['after both writes', isCommit, 1, 1],
])('a crash %s applies nothing, and the retry applies and records the event', async (_when, isLost, records, rows) => {
  const h = await aShop();
  await h.crash(isLost, { records, rows });
  expect(await h.effects()).toBe(0);

  await h.send();

  expect([await h.effects(), await h.status()]).toEqual([1, 'processed']);
  expect(await h.body()).toContain('ann@example.com');
});

describe('a record that was never claimed', () => {
  it('is shown as unclaimed until a row could have expired', async () => {
    const h = await aShop();
    await h.crash(isClaim, { records: 1, rows: 0 });

    expect(await h.status()).toBe('unclaimed');
    expect(await h.json('events list --status unclaimed')).toHaveLength(1);
    expect(await h.json('events list --status archived')).toEqual([]);
    await h.passDays(14);
    expect(await h.status()).toBe('archived');
  });

  it('is backfilled if its retry found no handler', async () => {
    const h = await aShop();
    await h.crash(isClaim, { records: 1, rows: 0 });
    h.setHandler(false);
    await h.send();
    h.setHandler(true);

    await h.run('events backfill --yes');
    await h.workAll();

    expect([await h.effects(), await h.status()]).toEqual([1, 'processed']);
  });
});

describe('an early record of an applied event', () => {
  it('is not backfilled after a retry that found no handler', async () => {
    const h = await aShop();
    await h.send();
    h.setHandler(false);
    await h.send();
    h.setHandler(true);

    await h.passDays(15);
    await h.run('events backfill --yes');

    expect([h.queued(), await h.status()]).toEqual([[], 'archived']);
  });

  it('is archived with its row, even if a late duplicate with a new time created it', async () => {
    const h = await aShop();
    h.setOutage(true);
    await h.send();
    h.setOutage(false);
    await h.passDays(13);

    await h.send({ at: h.clock.now() });
    await h.passDays(2);

    expect(await h.status()).toBe('archived');
  });
});

describe('an erased payload does not return', () => {
  it.each(['before', 'during', 'after'])('if the erasure came %s the delivery that applied it', async (when) => {
    const h = await aShop();
    const erase = async () => expect((await h.run(ERASE)).code).toBe(when === 'during' ? 2 : 0);
    if (when === 'before') await h.crash(isClaim, { records: 1, rows: 0 }).then(erase);
    if (when === 'during') h.during.handler = erase;

    await h.send();
    if (when === 'after') await erase();
    await h.send();

    expect([await h.effects(), await h.hasPayload()]).toEqual([1, false]);
  });
});

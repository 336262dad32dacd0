/** A message's row can outlast its event's row, and its event's retention in history. */
import { DeleteItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { createWorkFunction } from '../../../../../lambda/entry/work-function.ts';
import { onceConsumer, Permanent } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { aShippingChain } from '../../../../support/history/a-shipping-chain.ts';
import { HISTORY_CONFIG } from '../../../../support/history-table.ts';
import { loadEarlierRuntime } from '../../../../support/releases/bundles.ts';
import type { Shop } from './an-erasure.ts';

const BOB = 'bob@example.com';
const LONG = 'x'.repeat(250);
const erase = (selection: string): string => `events erase ${selection} --complete --reason request --yes`;
const REDRIVE = 'dlq redrive --queue outbox --all --process-expired --yes';

/** Lets 32 days pass under 0.26.0, whose cleanup removed the payload of a record that it kept for a message. */
async function trimAs026(m: Pick<Shop, 'deployWorker' | 'passDays'>) {
  m.deployWorker(loadEarlierRuntime('0.26.0').createWorkFunction);
  for (let day = 0; day < 32; day += 1) await m.passDays(1);
  m.deployWorker(createWorkFunction);
}

/** The receipts of Ann and Bob have been parked for this long. The inbox keeps an event for 14 days, and history for 30. */
async function parkedFor(days: number, id = 'a') {
  const m = await aShippingChain();
  m.api.down.set('receipt', 'broken');
  await m.buy(id);
  await m.buy(`b${id}`, 'paid', BOB);
  await m.pass(1);
  await m.wait(days);
  m.api.down.clear();
  return {
    ...m,
    /** Lets everything run, and returns the places that still have Ann's address, and the calls with it. */
    async remains() {
      const before = m.api.calls.length;
      m.api.down.clear();
      await m.pass(20);
      return [await m.placesOf(ANN), m.api.calls.slice(before).filter((call) => call.includes(ANN))];
    },
  };
}

describe.each([
  ['a short ID', 'a'],
  ['a hashed ID', LONG],
])('a message with %s', (_name, id) => {
  describe.each([
    [20, `ledger ${id}`],
    [20, `--payload-value ${ANN}`],
    [20, `--tag ${ANN}`],
    [40, `--tag ${ANN}`],
  ])('that is parked for %i days is erased by `%.25s`', (days, selection) => {
    it.each([
      ['while it is parked', undefined],
      ['when its redrive is queued', 0],
      ['when its child has had no attempt', 1],
      ['when its chain has finished', 3],
    ])('%s', async (_state, minutes) => {
      const m = await parkedFor(days, id);
      if (minutes !== undefined) await m.run(REDRIVE).then(() => m.pass(minutes));

      const { code, notes } = await m.run(erase(selection));

      expect([code, await m.remains()], notes).toEqual([0, [[], []]]);
      expect(m.api.calls.includes(`survey ${BOB}`)).toBe(minutes !== undefined);
    });
  });

  it("is erased after its parent's row has expired too", async () => {
    const m = await parkedFor(20, id);
    m.api.down.set('mail', 'broken');
    await m.run(REDRIVE).then(() => m.pass(2));
    await m.wait(30);
    m.api.down.clear();
    await m.run(REDRIVE).then(() => m.pass(2));
    await m.wait(13);
    expect(await m.placesOf(ANN)).toContain(TABLES.inbox);

    expect([(await m.run(erase(`--tag ${ANN}`))).code, await m.remains()]).toEqual([0, [[], []]]);
  });

  it('that was discarded long ago has lost its error and steps, and no longer keeps its record', async () => {
    const m = await parkedFor(1, id);
    await m.run('dlq discard --queue outbox --all --reason wrong --yes');

    await m.wait(32);

    expect([await m.json('events list'), await m.remains()]).toEqual([[], [[], []]]);
  });

  it('loses its result without --complete too', async () => {
    const m = await parkedFor(20, id);
    await m.run(REDRIVE).then(() => m.pass(3));

    const { code } = await m.run(`events erase --tag ${ANN} --reason request --yes`);

    expect([code, await m.placesOf(ANN)]).toEqual([0, []]);
  });
});

it('finds a hashed message whose row lacks its ID, as those of 0.25.0 do', async () => {
  const m = await parkedFor(20, LONG);
  for (const { id } of await m.items(TABLES.inbox))
    await m.stage.client.send(
      new UpdateItemCommand({ TableName: TABLES.inbox, Key: id && { id }, UpdateExpression: 'REMOVE messageId' }),
    );

  expect([(await m.run(erase(`--tag ${ANN}`))).code, await m.remains()]).toEqual([0, [[], []]]);
});

describe("a record that is kept for its message's sake", () => {
  it('keeps its payload while the message is parked, and blocks no other erasure', async () => {
    const m = await parkedFor(70);

    expect(await m.json(`events list --tag ${ANN}`)).toMatchObject([{ eventId: 'a', payload: 'stored' }]);
    await m.buy('c', 'paid', 'cy@example.com').then(() => m.pass(3));
    for (const flag of ['--payload-value', '--tag'])
      expect((await m.run(erase(`${flag} cy@example.com`))).code).toBe(0);
  });

  it('expires when its retention has passed since the message finished', async () => {
    const m = await parkedFor(40);
    await m.run(REDRIVE).then(() => m.pass(3));

    await m.wait(30);
    expect(await m.json('events list')).toHaveLength(2);
    await m.wait(1);
    expect(await m.items(HISTORY_CONFIG.table)).toEqual([]);
  });
});

it('an erasure by value names a message whose record 0.26.0 has trimmed, and its advice erases it', async () => {
  const m = await parkedFor(1);
  await trimAs026(m);
  await m.run(REDRIVE).then(() => m.pass(3));

  const { code, notes } = await m.run(erase(`--payload-value ${ANN}`));
  for (const [, command] of notes.matchAll(/Erase: +npx oncehook (.*)/g)) await m.run(`${command} --yes`);

  expect([code, /Retry|Discard:/.test(notes)]).toEqual([2, false]);
  expect([(await m.run(erase(`--payload-value ${ANN}`))).code, await m.placesOf(ANN)]).toEqual([0, []]);
});

it.each([
  [1, `--tag ${ANN}`, 0],
  [20, `--tag ${ANN}`, 1],
  [20, `--payload-value ${ANN}`, 1],
])('after %i days, `%s` scans the inbox %i times, and says what that costs', async (days, selection, count) => {
  const m = await parkedFor(days);
  let scans = 0;
  m.stage.intercept(({ name, input }) => {
    if (
      /Scan/.test(name) &&
      'TableName' in input &&
      input.TableName === TABLES.inbox &&
      !('ExclusiveStartKey' in input)
    )
      scans += 1;
    return undefined;
  });

  const { notes } = await m.run(erase(selection));

  expect([scans, notes.match(/A scan reads the whole inbox.*\$/g)?.length ?? 0]).toEqual([count, count]);
});

it("`events park --messages` stops the child of an old event's redriven message", async () => {
  const m = await parkedFor(20);
  await m.run(REDRIVE).then(() => m.pass(1));

  await m.run('events park --messages ledger a --reason wrong --yes').then(() => m.pass(10));

  expect(m.api.calls.filter((call) => call.includes(ANN))).toEqual([`receipt ${ANN}`]);
});

it.each([
  ['queued', 0],
  ['failing', 1],
])(
  'an erasure by value names a %s message of an event without a payload, until it has parked',
  async (_state, minutes) => {
    const m = await anUntaggedMailer();
    m.api.fail(() => new Permanent('bad key'));
    await m.buy('a');
    await m.pass(1);
    await trimAs026(m);
    m.api.fail(() => new Error('503'));
    await m.run(REDRIVE).then(() => m.pass(minutes));

    const { code, notes } = await m.run(erase(`--payload-value ${BOB}`));
    expect([code, notes]).toEqual([2, expect.stringMatching(/Could not search the queued copy of .*ledger#a#1/)]);

    m.api.fail(() => new Permanent('bad key'));
    await m.pass(90);
    expect((await m.run(erase(`--payload-value ${BOB}`))).code).toBe(0);
  },
);

it("the advice for one message of an event spares the other customers' messages", async () => {
  const api = { isDown: true, sent: [] as string[] };
  const consumer = onceConsumer({
    async missed(_message, work) {
      for (const n of [0, 1]) work.emit('mail', n);
    },
    async mail({ payload }) {
      const to = payload === 0 ? ANN : BOB;
      if (api.isDown) throw new Error(`503 for ${to}`);
      api.sent.push(to);
    },
  });
  const m = await anUntaggedMailer({ consumer });
  m.release('check', { on: { tick: async (_event, work) => work.emit('missed', {}) }, tags: () => [] });
  await m.deliver('check', 'tick', {}, 'ledger');
  await m.pass(3);

  const { code, notes } = await m.run(erase(`--payload-value ${ANN}`));
  const follow = async (advice: string): Promise<void> => {
    for (const [, command] of advice.matchAll(/^ +(?:Discard:|Erase:)? *npx oncehook (.*)/gm))
      await follow((await m.run(`${command} --yes`)).notes);
  };
  await follow(notes);
  api.isDown = false;
  await m.pass(90);

  expect([code, api.sent, (await m.run(erase(`--payload-value ${ANN}`))).code]).toEqual([2, [BOB], 0]);
  expect(await m.json('dlq list --queue outbox')).toEqual([]);
});

it.each([
  ['a child without a row', 1],
  ['a message whose record is gone', 0],
])('an erasure by value names %s, if the payload of its event has expired', async (_name, minutes) => {
  const api = { isDown: true };
  const consumer = onceConsumer({
    async receipt({ payload }, work) {
      if (api.isDown) throw new Permanent('down');
      work.emit('mail', payload);
    },
    async mail() {},
  });
  const m = await anUntaggedMailer({ consumer });
  m.release('chain', { on: { paid: async (_event, work) => work.emit('receipt', { to: ANN }) }, tags: () => [] });
  await m.buy('a').then(() => m.pass(1));
  await trimAs026(m);
  if (minutes === 0)
    await m.stage.client.send(
      new DeleteItemCommand({ TableName: HISTORY_CONFIG.table, Key: { id: { S: 'ledger#a' } } }),
    );
  api.isDown = false;
  await m.run(REDRIVE).then(() => m.pass(minutes));

  const { code, notes } = await m.run(erase(`--payload-value ${ANN}`));
  await m.pass(5);

  expect([code, notes]).toEqual([2, expect.stringContaining('Could not search the queued copy of')]);
  expect([(await m.run(erase(`--payload-value ${ANN}`))).code, await m.placesOf(ANN)]).toEqual([0, []]);
});

it('a cleared message of an expired event blocks no erasure by value', async () => {
  const m = await aShippingChain();
  await m.buy('a').then(() => m.pass(4));
  expect((await m.run('inbox clear outbox: ledger#a#1 --reason again --yes')).code).toBe(0);
  await m.wait(32);

  expect((await m.run(erase(`--payload-value ${BOB}`))).code).toBe(0);
});

it('an erasure by value names a failing message of a source without history', async () => {
  const m = await aShippingChain({ history: false, tags: undefined });
  m.api.down.set('receipt', 'down');
  await m.buy('a').then(() => m.pass(1));

  expect((await m.run(erase(`--payload-value ${BOB}`))).notes).toContain('Could not search the queued copy of');
});

it('an erasure by value names the queued copy of a message that was cleared while it failed', async () => {
  const m = await aShippingChain({ history: false, tags: undefined });
  m.api.down.set('receipt', 'down');
  await m.buy('a').then(() => m.pass(1));
  const [{ eventId }] = await m.json('inbox list --source outbox:');
  await m.run(`inbox clear outbox: ${eventId} --reason again --yes`);

  expect((await m.run(erase(`--payload-value ${BOB}`))).notes).toContain('Could not search the queued copy of');
});

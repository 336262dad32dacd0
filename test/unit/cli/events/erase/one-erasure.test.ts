/** `events erase` works alike with and without `--complete`, which only discards first. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { consumerKey } from '../../../../../lambda/core/inbox/inbox-key.ts';
import { hours } from '../../../../../lambda/core/time.ts';
import type { Handler } from '../../../../../lambda/oncehook.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { aShippingChain } from '../../../../support/history/a-shipping-chain.ts';
import { anAddressee, PAID } from '../../../../support/history/an-addressee.ts';
import { isHistoryCall } from '../../../../support/history/test-system.ts';
import { sdkError } from '../../../../support/protocol.ts';
import { addTo } from '../../../../support/releases/two-releases.ts';
import { erase, statesIn } from './an-erasure.ts';

const BOB = 'bob@example.com';

describe.each(['--complete', ''])("with `%s`, an erasure by value names another customer's event", (flag) => {
  let attempts = 0;
  const failsOnce: Handler = async () => {
    if (attempts++ % 2 === 0) throw new Error(`503 for ${ANN}`);
  };
  const hasCause: Handler = (event, work) =>
    Promise.resolve(failsOnce(event, work)).catch((cause) => Promise.reject(new Error('down', { cause })));
  const writes: Handler = async (_event, work) => work.write(addTo(ANN, 1));

  it.each([
    ['error', failsOnce],
    ["error's cause", hasCause],
    ['effects', writes],
  ])('that has the value in its %s, and its advice erases it', async (_name, paid) => {
    const m = await anUntaggedMailer({ effects: true });
    m.release('shop', { on: { paid } });
    await m.buy('b', 'paid', BOB).then(() => m.pass(5));

    const { code, notes } = await m.run(erase(`--payload-value ${ANN}`, flag));
    expect([code, notes]).toEqual([2, expect.stringContaining('The value remains in the history record of ledger b.')]);
    const [read = '', remove = ''] = [...notes.matchAll(/(?:Read|Erase): +npx oncehook (.*)/g)].map(([, line]) => line);

    expect((await m.run(read)).printed.join()).toContain(ANN);
    await m.run(`${remove} --yes`);
    expect([(await m.run(erase(`--payload-value ${ANN}`, flag))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });
});

it('`--complete --json` has printed each erased event when an AWS error interrupts it', async () => {
  const m = await anUntaggedMailer();
  for (const id of ['a', 'b', 'c']) await m.buy(id).then(() => m.pass(1));
  m.stage.intercept((call) =>
    call.name === 'UpdateItemCommand' && isHistoryCall(call) && JSON.stringify(call.input).includes('ledger#c')
      ? { before: sdkError('InternalServerError') }
      : undefined,
  );
  const operator = m.operate();

  const code = await operator.run(...erase(`--payload-value ${ANN}`, '--complete --json').split(' '));

  expect(code).not.toBe(0);
  expect(operator.printed.toSorted().map((line) => JSON.parse(line))).toEqual(
    ['a', 'b'].map((eventId) => ({ kind: 'erased', source: 'ledger', eventId })),
  );
});

describe('without --complete,', () => {
  it.each([
    ['the event is failing', 'down', 'paid'],
    ['its message is parked', 'broken', 'receipt'],
    ['its topic is paused', 'pause', 'receipt'],
  ] as const)(
    "an event's payload is erased by its ID at once while %s, and it still finishes",
    async (_name, how, stage) => {
      const h = await anAddressee();
      if (how === 'pause') await h.run('pause --topic receipt --reason outage');
      else h.code[how] = [stage];
      await h.current.deliver('ledger', PAID).then(h.current.consume);
      const startedAt = h.clock.now();

      const { code } = await h.run(erase('ledger e1', ''));

      expect([code, h.clock.now() - startedAt]).toEqual([2, 0]);
      expect(await h.placesOf(ANN)).not.toContain('history');
      Object.assign(h.code, { down: [], broken: [] });
      for (const command of ['resume --topic receipt', 'dlq redrive --queue outbox --all --yes']) await h.run(command);
      await h.current.pass(hours(1));
      expect([h.code.calls, await h.balances()]).toEqual([['contact', 'render', 'mail'], { e1: 1 }]);
    },
  );

  it('an event that the preview left out is not erased, although it finishes during the confirmation', async () => {
    const m = await anUntaggedMailer();
    await m.buy('done').then(() => m.pass(1));
    await m.buy('late');
    const operator = m.operate();
    Object.assign(operator.context.terminal, { isInteractive: true, ask: () => m.pass(1).then(() => 'y') });

    const code = await operator.run(...`events erase --payload-value ${ANN} --reason request`.split(' '));

    expect([code, await statesIn(m)]).toEqual([2, { 'ledger#done': 'processed erased', 'ledger#late': 'processed' }]);
  });

  it('the preview lists 20 events, and counts only those that will be erased', async () => {
    const m = await anUntaggedMailer();
    for (let n = 0; n < 25; n += 1) await m.buy(`e${n}`, n < 2 ? 'broken' : 'paid');
    await m.pass(1);

    const { code, notes, printed } = await m.run(erase(`--payload-value ${ANN}`, ''));

    expect(notes).toContain('23 events to erase.');
    expect([code, notes.match(/processed/g)?.length, printed.length]).toEqual([2, 20, 23]);
  });
});

it('an erasure by value keeps nothing of the finished chains that it has scanned', async () => {
  const m = await aShippingChain();
  await m.buy('b', 'paid', BOB).then(() => m.pass(4));
  const inbox = await m.deployment.inbox();
  const [chain = []] = await Array.fromAsync(inbox.scan());
  const copyAs = <T>(id: string, rows: T): T => JSON.parse(JSON.stringify(rows).replaceAll('ledger#b', `ledger#${id}`));
  setFlagsFromString('--expose-gc');
  const heapBytes = (): number => runInNewContext('gc()') ?? process.memoryUsage().heapUsed;
  const heap: number[] = [];
  m.deployment.inbox = async () => ({
    ...inbox,
    // A child is never on its parent's page.
    async *scan() {
      heap.push(heapBytes());
      for (const row of chain)
        for (let page = 0; page < 20; page += 1)
          yield Array.from({ length: 500 }, (_, n) => copyAs(`${page}x${n}`, row));
      heap.push(heapBytes());
    },
    async readMany(keys) {
      const row = await inbox.readMany([consumerKey('ledger#b#1')]).then((rows) => [...rows.values()][0]);
      return new Map(keys.flatMap((key) => (row && key.includes('x') ? [[key, row]] : [])));
    },
  });

  const { code } = await m.run(erase(`--payload-value ${ANN}`));

  expect(code).toBe(0);
  expect(Number(heap[1]) - Number(heap[0])).toBeLessThan(2_000_000);
});

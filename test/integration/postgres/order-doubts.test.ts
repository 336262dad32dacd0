/** Ties in whole seconds, and times in two units. Either can hide which of two events is newer. */
import { expect } from 'vitest';
import type { OrderRule } from '../../../lambda/oncehook.ts';
import type { Body } from '../../support/postgres/fixture.ts';
import { type Apply, credit, describeStores, duringCommit, type StoreFixture } from '../../support/postgres/stores.ts';

const SECONDS = 1_796_000_000;
const MS = SECONDS * 1000;

const orderWith = (options: Partial<OrderRule<Body>> = {}): OrderRule<Body> => ({
  resource: () => 'r',
  sequence: ({ body }) => body.sequence,
  ...options,
});

/** Returns the outcome's kind, or the error's name if the event is parked. */
async function send(f: StoreFixture, ...args: Parameters<StoreFixture['send']>): Promise<string | undefined> {
  const outcome = await f.send(...args);
  return outcome.kind === 'parked' ? outcome.error?.name : outcome.kind;
}

type Pair = readonly [first: number, second: number, tie: OrderRule['tie'], outcome: string];

async function expectPairs(f: StoreFixture, pairs: readonly Pair[]): Promise<void> {
  for (const [n, [first, second, tie]] of pairs.entries()) {
    const rule = { handle: f.handler(credit), order: orderWith({ resource: () => `r${n}`, ...(tie && { tie }) }) };
    await f.send(rule, { id: `first ${n}`, sequence: first });
    expect([first, second, tie, await send(f, rule, { id: `second ${n}`, sequence: second })]).toEqual(pairs[n]);
  }
  expect(await f.balance()).toBe(10 * (pairs.length + pairs.filter((pair) => pair[3] === 'processed').length));
}

const naming =
  (name: string): Apply =>
  async (event, work) => {
    await credit(event, work);
    work.alsoOnce(name);
  };

describeStores({
  'parks a tie only in whole seconds, and only without the option': (f) =>
    expectPairs(f, [
      [SECONDS, SECONDS, undefined, 'OrderTie'],
      [MS, MS, undefined, 'OrderTie'],
      [SECONDS, SECONDS, 'drop', 'superseded'],
      [SECONDS, SECONDS, 'apply', 'processed'],
      [MS + 1, MS + 1, undefined, 'superseded'],
      [999_999_999, 999_999_999, undefined, 'superseded'],
      [SECONDS, SECONDS - 1, undefined, 'superseded'],
      [SECONDS, SECONDS + 1, undefined, 'processed'],
    ]),

  'parks mixed units only if one unit would change the result': (f) =>
    expectPairs(f, [
      [MS, SECONDS + 1, undefined, 'MixedUnits'],
      [MS, SECONDS, 'apply', 'MixedUnits'],
      [MS, SECONDS, 'drop', 'superseded'],
      [MS, SECONDS - 1, undefined, 'superseded'],
      [SECONDS, MS - 1, 'apply', 'MixedUnits'],
      [SECONDS, MS, undefined, 'OrderTie'],
      [SECONDS, MS, 'apply', 'processed'],
      [SECONDS, MS + 1, undefined, 'OrderTie'],
      [SECONDS, MS + 1, 'apply', 'processed'],
      [SECONDS, MS + 1000, undefined, 'processed'],
      [7, MS, undefined, 'processed'],
    ]),

  async 'applies a parked tie after the option is set'(f) {
    const handle = f.handler(credit);
    for (const id of ['first', 'second']) await f.send({ handle, order: orderWith() }, { id, sequence: SECONDS });

    const outcome = await send(f, { handle, order: orderWith({ tie: 'apply' }) }, { id: 'second', sequence: SECONDS });

    expect([outcome, await f.balance()]).toEqual(['processed', 20]);
  },

  async 'applies a parked tie that an operator has accepted'(f) {
    const rule = { handle: f.handler(credit), order: orderWith() };
    for (const id of ['first', 'second']) await f.send(rule, { id, sequence: SECONDS });
    const message = { sentAt: f.clock.now(), isRedrive: true };

    const outcome = await send(f, rule, { id: 'second', sequence: MS + 500, accepted: ['tie'], message });

    expect([outcome, await f.balance()]).toEqual(['processed', 20]);
  },

  async 'skips a tied event with the same bytes that arrives during the commit of the first'(f) {
    const rule = { handle: f.handler(credit), order: orderWith(), sharesHandler: () => true };
    const sendAs = (id: string) => () => send(f, rule, { id, sequence: SECONDS });

    const outcomes = await duringCommit(f, sendAs('first'), sendAs('second'));

    expect([outcomes.toSorted(), await f.balance()]).toEqual([['processed', 'superseded'], 10]);
  },

  async 'skips a twin with the same time, and parks another change'(f) {
    const sendAs = (id: string, name: string) =>
      send(f, { handle: f.handler(naming(name)), order: orderWith() }, { id, sequence: SECONDS });

    const outcomes = [await sendAs('first', 'a'), await sendAs('twin', 'a'), await sendAs('other', 'b')];

    expect([outcomes, await f.balance()]).toEqual([['processed', 'duplicate', 'OrderTie'], 10]);
  },

  async 'starts no step of an event in doubt, and still recognizes a twin'(f) {
    const calls: string[] = [];
    const sendAs = (id: string, name: string) => {
      const handle = f.handler(credit, async (_event, work) => {
        work.alsoOnce(name);
        await work.step('call', async () => void calls.push(id));
      });
      return send(f, { handle, order: orderWith() }, { id, sequence: SECONDS });
    };

    const outcomes = [await sendAs('first', 'a'), await sendAs('twin', 'a'), await sendAs('other', 'b')];

    expect([outcomes, calls]).toEqual([['processed', 'duplicate', 'OrderTie'], ['first']]);
  },

  async "parks a tie with another source's sequence, before their scope has one"(f) {
    const handle = f.handler(credit);
    await f.send({ handle, order: orderWith() }, { source: 'a', sequence: SECONDS });
    const rule = { handle, order: orderWith({ scope: 'billing' }), orderPeers: ['a'] };

    expect([await send(f, rule, { source: 'b', sequence: SECONDS }), await f.balance()]).toEqual(['OrderTie', 10]);
  },

  async 'parks an older time in milliseconds if one in seconds commits while its handler runs'(f) {
    const order = orderWith();
    const overtaken = f.handler(credit, () =>
      f.send({ handle: f.handler(credit), order }, { id: 'newer', sequence: SECONDS }),
    );

    const outcome = await send(f, { handle: overtaken, order }, { sequence: MS - 1 });

    expect([outcome, await f.balance()]).toEqual(['MixedUnits', 10]);
  },

  async 'replays the last event after its unit has changed to milliseconds'(f) {
    const rule = { handle: f.handler(credit), order: orderWith() };
    await f.send(rule, { sequence: SECONDS });
    await f.clear();

    expect(await send(f, rule, { sequence: MS })).toBe('processed');
  },
});

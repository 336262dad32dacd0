import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Handler, StepOptions } from '../../../lambda/core/handler/handler.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';

const make = async () => createProtocol(await createMemoryStage());

class Price {
  readonly currency = 'eur';
  readonly amount = { toJSON: () => '19.99' };
  readonly format = (): string => this.currency;
}

const nested = (levels: number): unknown => (levels === 0 ? 'x' : [nested(levels - 1)]);
const viaJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

/** What a step returns on the first attempt and on the retry. */
async function stepResults(value: unknown): Promise<readonly unknown[]> {
  const { process } = await make();
  const seen: unknown[] = [];
  const handler: Handler<never> = async (_event, work) => {
    seen.push(await work.step('call', async () => (work.attempt === 1 ? value : 'called again')));
    throw new Error('retry');
  };
  await process(anEvent(), handler);
  await process(anEvent(), handler);
  return seen;
}

describe.each<[string, unknown]>([
  ['a class instance', new Price()],
  ['a Date', new Date(0)],
  ['undefined', { email: undefined, list: [undefined, 1] }],
  ['a large float', 1.5e16],
  ['a tiny float', 1e-200],
  ['a lone surrogate', 'cut \ud83d'],
  ['101 levels of nesting', nested(101)],
  ['unusual keys', JSON.parse('{"__proto__":{"a":1},"":2}')],
])('a value containing %s', (_case, value) => {
  it('is the same step result on the first attempt and on a retry', async () => {
    expect(await stepResults({ value })).toEqual(viaJson([{ value }, { value }]));
  });

  it('can be emitted and returned', async () => {
    const { process, stage } = await make();

    await process(anEvent(), async (_event, work) => {
      work.emit('topic', { value });
      return { value };
    });

    const [row] = await stage.items('inbox');
    const result = Object(row?.['result']);
    expect(await stage.items('outbox')).toMatchObject([{ payload: JSON.stringify({ value }) }]);
    expect('json' in result ? JSON.parse(result.json) : result).toEqual(viaJson({ value }));
  });
});

async function emitting(payload: unknown) {
  const { process, stage } = await make();
  const outcome = await process(anEvent(), async (_event, work) => work.emit('topic', payload as never));
  return { outcome, payloads: (await stage.items('outbox')).map((row) => row['payload']) };
}

function defineBigIntToJson(toJSON: (this: bigint) => unknown): void {
  Object.defineProperty(BigInt.prototype, 'toJSON', { value: toJSON, configurable: true });
  onTestFinished(() => void Reflect.deleteProperty(BigInt.prototype, 'toJSON'));
}

function toNumber(this: bigint): number {
  return Number(this);
}

describe('a message', () => {
  it.each<[string, unknown]>([
    ['NaN', Number.NaN],
    ['Infinity', 1 / 0],
    ['-Infinity', -1 / 0],
    ['an invalid Date', new Date('')],
    ['a Set', new Set(['a'])],
    ['a Map', new Map([['a', 1]])],
    ['an iterator', new Map([['a', 1]]).values()],
    ['a promise', Promise.resolve(1)],
    ['an Error', new Error('declined')],
    ['an instance of URLSearchParams', new URLSearchParams('a=1')],
    ['an instance of RegExp', /a/],
    ['an instance of Headers', new Headers({ a: '1' })],
  ])('that contains %s parks its event', async (kind, value) => {
    const message = expect.stringMatching(new RegExp(`"total" is ${kind}.*finished steps$`));

    expect(await emitting({ lines: [{ total: value }] })).toMatchObject({
      outcome: { kind: 'parked', error: { message } },
      payloads: [],
    });
    expect((await emitting(value)).outcome.kind).toBe('parked');
  });

  it('can contain an error that has fields of its own', async () => {
    const { outcome } = await emitting({ error: Object.assign(new Error('declined'), { code: 'card' }), none: {} });

    expect(outcome.kind).toBe('processed');
  });

  it('can contain a collection that has toJSON, or that was converted', async () => {
    const own = Object.assign(new Set(['a']), { toJSON: () => ['a'] });

    expect((await emitting({ own, list: [...own], next: 'page' })).payloads).toEqual([
      '{"own":["a"],"list":["a"],"next":"page"}',
    ]);
  });
});

describe('a BigInt.prototype.toJSON', () => {
  const id = 2n ** 60n + 1n;

  it('that rounds parks the event of a message', async () => {
    defineBigIntToJson(toNumber);

    expect((await emitting({ id })).outcome).toMatchObject({
      kind: 'parked',
      error: { message: expect.stringContaining('BigInt.prototype.toJSON') },
    });
    expect((await emitting({ id: 5n })).payloads).toEqual(['{"id":5}']);
  });

  it.each<[string, (value: bigint) => unknown]>([
    ['a string', String],
    ['a tagged object', (value) => ({ $bigint: String(value) })],
    ['hexadecimal', (value) => `0x${value.toString(16)}`],
  ])('that returns %s is used', async (_case, convert) => {
    defineBigIntToJson(function () {
      return convert(this);
    });

    expect((await emitting({ id })).payloads).toEqual([JSON.stringify({ id: convert(id) })]);
  });

  it("that rounds does not change a step's result", async () => {
    defineBigIntToJson(toNumber);
    const value = { id, tiny: 1e-200 };

    expect(await stepResults(value)).toEqual([value, value]);
  });

  it('that rounds does not give two entries of a batch one hash', async () => {
    defineBigIntToJson(toNumber);
    const provider = hmac({ header: 'x-signature', id: 'entry-hash', batch: '$', redelivers: true });
    const sources = defineSources({ shop: { provider, on: { '*': async () => {} } } });
    await using receiver = await testReceiver({ sources });

    await receiver.send('shop', `[{"account":${id}}]`);
    await receiver.send('shop', `[{"account":${id + 1n}}]`);
    await receiver.drain();

    expect(receiver.parked).toHaveLength(2);
    expect(JSON.stringify(receiver.parked)).toContain('BigInt.prototype.toJSON');
  });
});

describe('a step result', () => {
  it('can contain NaN, because a refusal would come after the call', async () => {
    expect(await stepResults({ value: Number.NaN })).toEqual([{ value: null }, { value: null }]);
  });

  it('matches a JSON round trip for arbitrary values', async () => {
    const anything = fc.anything({ withDate: true, withBoxedValues: true, withSparseArray: true, withMap: true });
    await fc.assert(
      fc.asyncProperty(anything, async (value) => {
        expect(await stepResults([value])).toEqual(viaJson([[value], [value]]));
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it('keeps big integers, bytes and sets beside converted values', async () => {
    const kept = { id: 2n ** 64n, bytes: Buffer.from('ab'), tags: new Set(['a']) };
    const expected = { ...kept, at: '1970-01-01T00:00:00.000Z' };

    expect(await stepResults({ ...kept, at: new Date(0) })).toEqual([expected, expected]);
  });

  it("keeps an integer beyond DynamoDB's range, and does not repeat the call", async () => {
    const value = { amount: 10n ** 126n };

    expect(await stepResults(value)).toEqual([value, value]);
  });

  const circular: Record<string, unknown> = {};
  circular['self'] = circular;

  it.each<[string, unknown, string]>([
    ['circular', circular, 'circular structure'],
    ['over 32 KB', 'x'.repeat(32 * 1024), 'at most 32768'],
    ['a Set over 32 KB', new Set(Array.from({ length: 5000 }, (_, n) => `member-${n}`)), 'at most 32768'],
  ])('that is %s parks the event and never repeats the call', async (_case, value, message) => {
    const { process } = await make();
    let calls = 0;
    const call = async () => {
      calls += 1;
      return value;
    };
    const send = (options?: StepOptions<unknown>) =>
      process(anEvent(), async (_event, work) => ({ id: await work.step('call', call, options) }));
    const parked = { kind: 'parked', error: { message: expect.stringContaining(message) } };

    expect([await send(), await send()]).toMatchObject([parked, parked]);
    expect((await send({ alreadyDone: async () => 're_1' })).kind).toBe('processed');
    expect(calls).toBe(1);
  });
});

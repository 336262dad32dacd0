/** Finishes the messages of topics with `serialize` or `rateLimit`, which were stored with or without that rule. */
import { describe, expect, it } from 'vitest';
import { hours, type MessageHandler } from '../../../lambda/oncehook.ts';
import { type Application, addTo, type Runtime, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('topics');
const INTERVAL_MS = 400_000;
const IDS = [...'abcdef'];
const RULES = { limited: { rateLimit: { perSecond: 1000 / INTERVAL_MS } }, serialized: { serialize: () => 'a' } };

interface Backlog {
  readonly rule: keyof typeof RULES;
  readonly isFifo?: boolean;
  /** Whether the calls end in a `Permanent` error. */
  readonly isRejected?: boolean;
}

/** Six messages, in two groups, have each failed or are waiting for their turn. The API has recovered since. */
async function aBacklog(shape: string, { rule, isFifo = false, isRejected = false }: Backlog) {
  const calls: { readonly name: string; readonly at: number }[] = [];
  const consumerOf = (call: (name: string, runtime: Runtime) => void, hasRule = true): Application => ({
    consumer(runtime) {
      const handle: MessageHandler = async ({ id }, work) => {
        await work.step('call', async () => call(id.split('#')[1] ?? '', runtime), {
          alreadyDone: async () => undefined,
        });
        work.write(addTo('all', 5));
      };
      return runtime.onceConsumer({ receipt: hasRule ? { ...RULES[rule], handle } : handle }, { retryFor: hours(20) });
    },
  });
  function fail(_name: string, { Permanent }: Runtime): never {
    throw isRejected ? new Permanent('It may have acted.') : new Error('504');
  }
  const recovered = consumerOf((name) => calls.push({ name, at: stack.clock.now() }));
  const stack: Awaited<ReturnType<typeof twoReleases>> = await open(
    [shape, `${rule}, ${isFifo ? 'FIFO' : 'standard'}, ${isRejected ? 'parked' : 'failed'}`],
    () => twoReleases(recovered, { isFifo }),
    async ({ on, payAs }, runtime) => {
      for (const [n, id] of (isRejected ? ['a'] : IDS).entries()) await payAs(`cus_${n % 2}`, id);
      await on(runtime, consumerOf(fail, !shape.startsWith('no-'))).consume();
    },
  );
  return { ...stack, calls, names: () => calls.map(({ name }) => name) };
}

describe.each(shapes)('messages in the shape %s', (shape) => {
  describe.each([false, true])('(FIFO: %s)', (isFifo) => {
    it.each(['limited', 'serialized'] as const)('are applied once each by a %s topic', async (rule) => {
      const { current, names, balances, inQueue, stage } = await aBacklog(shape, { rule, isFifo });

      await current.pass(hours(3));

      expect([names().toSorted(), await balances()]).toEqual([IDS, { all: 5 * IDS.length }]);
      const indexed = (await stage.items('inbox')).filter(({ source, attention }) => source === 'outbox:' && attention);
      expect([inQueue('outbox'), inQueue('outboxDlq'), indexed]).toEqual([[], [], []]);
      for (const group of isFifo ? ['ace', 'bdf'] : []) {
        expect(names().filter((name) => group.includes(name))).toEqual([...group]);
      }
    });

    it('keep to the rate of a limited topic', async () => {
      const { current, calls } = await aBacklog(shape, { rule: 'limited', isFifo });

      await current.pass(hours(3));

      expect((calls.at(-1)?.at ?? 0) - (calls[0]?.at ?? 0)).toBeGreaterThanOrEqual(5 * INTERVAL_MS - 10_000);
    });
  });

  it('are parked if an operator holds them', async () => {
    const { current, run, names, queues, urls } = await aBacklog(shape, { rule: 'serialized' });

    await run('events park ledger a --messages --reason wrong --yes');
    await current.pass(hours(3));

    expect(names().toSorted()).toEqual(IDS.slice(1));
    expect(queues.messages(urls.outboxDlq)).toMatchObject([{ attributes: { reason: 'operator' } }]);
  });

  it('stay parked for a second copy, and are applied once by a redrive', async () => {
    const stack = await aBacklog(shape, { rule: 'serialized', isRejected: true });
    const { current, queues, urls } = stack;
    const { body, attributes } = queues.messages(urls.outboxDlq)[0] ?? expect.fail();
    const { id = '', topic = '', createdAt = '' } = attributes;

    queues.put(urls.outbox, body, { id, topic, createdAt });
    await current.pass(1000);
    await stack.run('dlq redrive --queue outbox --all');
    await current.pass(hours(1));

    expect([stack.messageOutcomes[0], await stack.balances()]).toMatchObject([{ kind: 'already-parked' }, { all: 5 }]);
  });
});

/** Finishes messages whose steps a release recorded before their attempt failed. */
import { describe, expect, it } from 'vitest';
import { type ConsumerOptions, type ConsumerWork, hours, type MessageHandler } from '../../../lambda/oncehook.ts';
import { addTo, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('steps');

type Code = (work: ConsumerWork, call: <T>(result: T) => Promise<T>) => Promise<unknown>;

/**
 * Finishes a message that failed after `code`.
 *
 * @param code Its steps call `call`, which returns its argument.
 */
async function finish(shape: string, state: string, code: Code, options: ConsumerOptions = {}) {
  const [calls, results]: [unknown[], unknown[]] = [[], []];
  async function call<T>(result: T): Promise<T> {
    calls.push(result);
    return result;
  }
  const failing: MessageHandler = async (_message, work) => {
    await code(work, async (result) => result);
    throw new Error('down');
  };
  const handle: MessageHandler = async (_message, work) => void results.push(await code(work, call));
  const stack = await open(
    [shape, state],
    () => twoReleases({ consumer: ({ onceConsumer }) => onceConsumer(handle, options) }),
    async ({ on, payAs }, runtime) => {
      await payAs('cus_a', 'a1');
      await on(runtime, { consumer: ({ onceConsumer }) => onceConsumer(failing) }).consume();
    },
  );

  await stack.current.pass(hours(1));

  const row = (await stack.stage.items('inbox')).find(({ source }) => source === 'outbox:');
  return { calls, results, row };
}

describe.each(shapes)('steps in the shape %s', (shape) => {
  it('return their results, and are not repeated', async () => {
    const finished = await finish(shape, 'one step', (work, call) => work.step('render', () => call('receipt 1')));

    expect(finished).toMatchObject({ calls: [], results: ['receipt 1'], row: { status: 'processed' } });
  });

  describe('that were nested, gave a name, or were skipped by alreadyDone', () => {
    const code: Code = async (work, call) => {
      await work.step('outer', () => work.step('inner', async () => void (await call(work.alsoOnce('paid:1')))));
      await work.step<unknown>('skipped', () => call(1), { alreadyDone: async () => null });
    };
    const finishIgnoring = (...ignoreWarnings: NonNullable<ConsumerOptions['ignoreWarnings']>) =>
      finish(shape, 'nested and skipped', code, { ignoreWarnings });
    const hasMarks = shape === 'marked' || shape === 'unmarked-failures';

    it.runIf(hasMarks).each([
      ['failed-call', 'step outer ran earlier'],
      ['work-in-step', 'step skipped returned a failure'],
    ] as const)('park the message if only %s is ignored', async (ignored, cause) => {
      const row = { status: 'parked', lastError: { message: expect.stringContaining(cause) } };

      expect(await finishIgnoring(ignored)).toMatchObject({ calls: [], row });
    });

    it('are not repeated when the message commits', async () => {
      const finished = await finishIgnoring('work-in-step', 'failed-call');

      expect(finished).toMatchObject({ calls: [], row: { status: 'processed' } });
    });
  });

  it.each([
    [[], 'parked'],
    [['failed-call'], 'processed'],
  ] as const)(
    "return an SDK's failure that they recorded, and with %j ignored the message is %s",
    async (ignoreWarnings, status) => {
      const failure = { data: null, error: { statusCode: 500 } };
      const code: Code = (work, call) => work.step('mail', () => call(failure));

      const finished = await finish(shape, 'failed call', code, { ignoreWarnings });

      expect(finished).toMatchObject({ calls: [], results: [failure], row: { status } });
    },
  );
});

it('finishes a message whose unmarked steps fill the limit exactly', async () => {
  // With the three records' names and times, this makes 32 KB.
  const largest = 'x'.repeat(32_633);

  const finished = await finish('unmarked', 'largest', async (work, call) => {
    await work.step('outer', () => work.step('inner', async () => work.alsoOnce('paid:1')));
    await work.step('large', () => call([work.write(addTo('a', 1)), largest].join('')));
  });

  expect(finished).toMatchObject({ calls: [], row: { status: 'processed' } });
});

/** Finishes rate-limited work whose first call failed, and may still be running at the API. */
import { describe, expect, it } from 'vitest';
import { hours, type MessageHandler, type Work } from '../../../lambda/oncehook.ts';
import { aHangingApi } from '../../support/flows/a-hanging-api.ts';
import { CURRENT, type Runtime } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('open-calls');
const INTERVAL_MS = 60_000;
const rateLimit = { perSecond: 1000 / INTERVAL_MS };

interface Call {
  readonly key: string;
  readonly at: number;
}

async function aLimitedApi(place: 'queued' | 'message', isFifo: boolean) {
  const h = await aHangingApi(place, { isFifo });
  h.api.state = 'works';
  const calls: Call[] = [];
  async function paid(event: unknown, work: Pick<Work, 'step' | 'write'>): Promise<void> {
    await work.step('pay', async (key) => {
      if (calls.push({ key, at: h.clock.now() }) === 1) throw new Error('504');
    });
    await h.paid(event, work);
  }
  function deploy(runtime: Runtime): void {
    const handle: MessageHandler = paid;
    const consumer = runtime.onceConsumer({ charge: { rateLimit, handle } }, { retryFor: hours(20) });
    h.deploy(
      { ...runtime, onceConsumer: () => consumer as never },
      place === 'queued' ? { on: { paid }, rateLimit } : {},
    );
  }
  return { ...h, calls, deploy };
}

describe.each(shapes)('in the shape %s', (shape) => {
  it.each([
    ['events', 'queued', false],
    ['messages', 'message', false],
    ['FIFO messages', 'message', true],
  ] as const)('limited %s are finished once, at their rate and with their keys', async (state, place, isFifo) => {
    const h = await open(
      [shape, state],
      () => aLimitedApi(place, isFifo),
      async ({ deploy, send, dispatch, pass, calls }, runtime) => {
        deploy(runtime);
        for (const id of 'abcd') await send({ id, type: 'paid' });
        await dispatch();
        await pass(45_000);
        return calls;
      },
    );
    // The writer above returned these.
    h.calls.push(...(h.observed as Call[]));
    const { calls } = h;

    h.deploy(CURRENT);
    while (await h.next());

    expect([await h.effects(), h.reasons()]).toEqual([4, []]);
    expect([calls.length, new Set(calls.map(({ key }) => key)).size]).toEqual([5, 4]);
    expect(calls.filter(({ at }, n) => at < (calls[0]?.at ?? 0) + n * INTERVAL_MS)).toEqual([]);
  });
});

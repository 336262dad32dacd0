/** Runs 0.13.0, which knows neither open calls nor `isUntried`, and the current release on each other's waiting work. */
import { describe, expect, it } from 'vitest';
import { hours, type MessageHandler, type Work } from '../../../lambda/oncehook.ts';
import { aHangingApi, CURRENT } from '../../support/flows/a-hanging-api.ts';
import { loadRuntime } from '../../support/releases/previous-runtime.ts';

const RUNTIMES: Readonly<Record<'older' | 'current', typeof CURRENT>> = {
  older: loadRuntime('0.13.0'),
  current: CURRENT,
};
const INTERVAL_MS = 60_000;
const rateLimit = { perSecond: 1000 / INTERVAL_MS };

describe.each([
  ['events', 'queued', false],
  ['messages', 'message', false],
  ['FIFO messages', 'message', true],
] as const)('limited %s whose first call fails', (_, place, isFifo) => {
  it.each([
    ['older', ['current']],
    ['current', ['older']],
    ['current', ['older', 'current']],
  ] as const)('are started by the %s release, and finished once by %j', async (first, others) => {
    const h = await aHangingApi(place, { isFifo });
    h.api.state = 'works';
    const calls: { readonly key: string; readonly at: number }[] = [];
    async function paid(event: unknown, work: Pick<Work, 'step' | 'write'>): Promise<void> {
      await work.step('pay', async (key) => {
        if (calls.push({ key, at: h.clock.now() }) === 1) throw new Error('504');
      });
      await h.paid(event, work);
    }
    function deploy(release: keyof typeof RUNTIMES): void {
      const runtime = RUNTIMES[release];
      const handle: MessageHandler = paid;
      const consumer = runtime.onceConsumer({ charge: { rateLimit, handle } }, { retryFor: hours(20) });
      h.deploy(
        { ...runtime, onceConsumer: () => consumer as never },
        place === 'queued' ? { on: { paid }, rateLimit } : {},
      );
    }
    deploy(first);
    for (const id of 'abcd') await h.send({ id, type: 'paid' });
    await h.dispatch();
    await h.pass(45_000);
    const stored = JSON.stringify(await h.stage.items('inbox'));
    expect(stored.includes('openCallsMs')).toBe(first === 'current');
    expect(stored.includes('isUntried')).toBe(first === 'current' && place === 'message' && !isFifo);

    let turn = 0;
    do deploy(others[turn++ % others.length] ?? first);
    while (await h.next());

    expect([await h.effects(), h.reasons()]).toEqual([4, []]);
    expect([calls.length, new Set(calls.map(({ key }) => key)).size]).toEqual([5, 4]);
    expect(calls.filter(({ at }, n) => at < (calls[0]?.at ?? 0) + n * INTERVAL_MS)).toEqual([]);
  });
});

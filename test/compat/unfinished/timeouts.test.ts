/** Finishes work whose attempt reached its function's time limit, with or without a timeout note. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/oncehook.ts';
import { aHangingApi } from '../../support/flows/a-hanging-api.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('timeouts');

describe.each(['inline', 'queued', 'message'] as const)('after a timeout (%s)', (place) => {
  const openAfter = (shape: string, state: 'one timeout' | 'parked') =>
    open(
      [shape, `${place}, ${state}`],
      () => aHangingApi(place),
      async ({ deploy, start, next, api }, runtime) => {
        deploy(runtime);
        await start();
        if (state === 'parked') while (await next());
        return api.calls[0]?.key;
      },
    );

  it.each(shapes)('a claimed row in the shape %s is finished once, with the same key', async (shape) => {
    const h = await openAfter(shape, 'one timeout');
    expect(await h.unfinished()).toMatchObject({ status: 'claimed' });
    h.api.state = 'works';

    // A receiver without the note left the retry to the provider.
    if (shape === 'no-note') await h.deliver();
    await h.pass(hours(1));

    expect([await h.effects(), await h.unfinished(), h.reasons()]).toEqual([1, undefined, []]);
    expect(h.api.calls).toMatchObject([{ key: h.observed }]);
  });

  it('a row that its timeouts have parked keeps its error, and is finished once by a redrive', async () => {
    const h = await openAfter('note', 'parked');
    h.api.state = 'works';

    const listed = JSON.stringify(await h.json('inbox list'));
    await h.run(`dlq redrive --all --yes --queue ${place === 'message' ? 'outbox' : 'events'}`);
    await h.pass(hours(1));

    expect(listed).toContain('the handler was still waiting in step charge-card');
    expect([await h.effects(), await h.unfinished(), h.reasons()]).toEqual([1, undefined, []]);
    expect(h.api.calls).toMatchObject([{ key: h.observed }]);
  });
});

/** Updates of a Linear project that share `data.updatedAt`. They had one ID before `createdAt` became part of it. */
import { describe, expect, it } from 'vitest';
import { hours, plus, toIso } from '../../../lambda/core/time.ts';
import { type Handler, linear } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { addTo, CURRENT, type Runtime, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('linear-ids');
const UPDATES = ['first', 'second', 'priority', 'health'] as const;
type Failure = 'failed' | 'parked' | 'postponed';

/** Creates a source `linear`, whose commits are counted by the name of the update. */
async function aProject(source: object) {
  const sourcesOf = (failure?: Failure) => (runtime: Runtime) => {
    const count: Handler<{ data: { name: string } }> = async ({ body }, work) => {
      if (failure === 'parked') throw new runtime.Permanent('refused');
      if (failure === 'postponed') throw new runtime.RetryLater(30, 'busy');
      if (failure === 'failed') throw new Error('unavailable');
      work.write(addTo(body.data.name, 1));
    };
    return runtime.defineSources({
      linear: { provider: runtime.linear(), process: 'inline', on: { Project: count }, ...source },
    });
  };
  const stack = await twoReleases({ sources: sourcesOf() });

  /** Each delivery has another body. `first` and `second` share their `updatedAt`, and so do the other two. */
  async function deliver(name: (typeof UPDATES)[number], runtime = CURRENT, failure?: Failure) {
    stack.clock.advance(1000);
    const n = UPDATES.indexOf(name);
    const data = { id: 'p-1', updatedAt: toIso(plus(T0, Math.floor(n / 2))), name };
    const event = { action: 'update', type: 'Project', createdAt: toIso(plus(T0, 100 * n)), data };
    const release = stack.on(runtime, { sources: sourcesOf(failure) });
    expect(await release.deliver('linear', { ...event, webhookTimestamp: stack.clock.now() })).not.toBe(401);
    return release;
  }
  return { ...stack, deliver };
}

const afterFirstUpdate = (shape: string, state = 'the defaults', source: object = {}) =>
  open(
    [shape, `applied with ${state}`],
    () => aProject(source),
    ({ deliver }, runtime) => deliver('first', runtime).then(({ work }) => work()),
  );

describe.each(shapes)('an update in the shape %s', (shape) => {
  it.each([
    ['the defaults', {}],
    ['legacyIds: false', { legacyIds: false }],
    ['a copy of the preset that has classify', { provider: { ...linear(), classify: () => undefined } }],
  ])('is not applied again with %s', async (state, source) => {
    const h = await afterFirstUpdate(shape, state, source);

    await h.deliver('first');

    expect([await h.balances(), h.queued(), h.parked()]).toEqual([{ first: 1 }, [], []]);
  });

  describe.each(['inline', 'queued'])('that a source with process: %s', (process) => {
    it.each(['received', 'failed', 'parked', 'postponed'] as const)(
      'has %s is applied once after a redelivery and a redrive',
      async (state) => {
        const h = await open(
          [shape, `${process}, ${state}`],
          () => aProject({ process }),
          async ({ deliver }, runtime) => {
            const { work } = await deliver('first', runtime, state === 'received' ? undefined : state);
            if (state !== 'received') await work();
          },
        );

        await h.deliver('first');
        await h.current.pass(hours(1));
        await h.run('dlq redrive --all --yes');
        await h.deliver('first');
        await h.current.pass(hours(1));

        // A redelivery has another timestamp, so a dead letter that it has overtaken is left for the operator.
        const left = (await h.json('dlq redrive --all')).filter(({ kind }) => kind !== 'other-payload');
        expect([await h.balances(), h.queued(), left]).toEqual([{ first: 1 }, [], []]);
      },
    );
  });
});

it.each([
  ['short-id', { first: 1, priority: 1, health: 1 }],
  ['marker', { first: 1, second: 1, priority: 1, health: 1 }],
])('after an update in the shape %s, the updates %j are applied', async (shape, balances) => {
  const h = await afterFirstUpdate(shape);

  for (const name of UPDATES) await h.deliver(name);

  expect([await h.balances(), h.parked()]).toEqual([balances, []]);
});

it('a queued source shows a retry, and an update that is dropped for its short ID, as archived', async () => {
  const h = await afterFirstUpdate('short-id', 'a queue', { process: 'queued' });

  await h.deliver('first');
  await h.deliver('second');
  await h.current.work();

  const statuses = (await h.json('events list')).map(({ status }) => status);
  expect(statuses.toSorted()).toEqual(['archived', 'archived', 'processed']);
});

it('lists a failed update that continues a row with a short ID, even if history lacks that row', async () => {
  const h = await open(
    ['short-id', 'failed without history'],
    () => aProject({ onFailure: 'ask-provider' }),
    async ({ deliver, setOutage }, runtime) => {
      setOutage(true);
      await deliver('first', runtime, 'failed');
      setOutage(false);
    },
  );
  h.clock.advance(hours(1));

  await h.deliver('first', CURRENT, 'failed');

  expect(await h.json('events list --status failed')).toMatchObject([{ type: 'Project.update' }]);
});

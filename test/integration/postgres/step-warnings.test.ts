/** The warnings about steps in a SQL handler's `prepare`, across retries and the reruns of its transaction. */
import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import * as entry from '../../../lambda/postgres.ts';
import { failingOnce } from '../../support/flows/a-bank.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { type Fixture, withFixture } from '../../support/postgres/fixture.ts';
import { PG } from '../../support/postgres/libraries.ts';
import { SERIALIZATION_FAILURE } from '../../support/postgres/stores.ts';

const servers = useServers();
const none = async (): Promise<void> => {};

type Prepare = (work: entry.PrepareWork) => Promise<unknown>;

/** An instance of a class cannot be copied, so a rerun of the transaction starts from `prepare`. */
class Receipt {}

/** Sends an event until it has ended with the `expected` outcome and balance. Its transaction fails once, as `failure` says. */
async function apply(
  f: Fixture,
  prepare: Prepare,
  failure: 'none' | 'retry' | 'rerun' | 'rerun from prepare',
  expected = ['processed', 10],
) {
  const failOnce = failingOnce();
  const handle = f.db.handler({
    prepare: (_event, work) => prepare(work).then(() => (failure === 'rerun from prepare' ? new Receipt() : 1)),
    async apply(_event, work) {
      await f.library.credit(work.tx, 'a', 10);
      if (failure === 'retry') await failOnce();
      else if (failure !== 'none') await failOnce().catch(() => f.library.raw(work.tx, SERIALIZATION_FAILURE));
    },
  });
  const rule = { handle };
  if (failure === 'retry') expect((await f.send(rule)).kind).toBe('failed');
  const outcome = await f.send(rule);
  expect([outcome.kind, await f.balance()]).toEqual(expected);
  return {
    warnings: Object(outcome).warnings ?? [],
    logged: f.warnings.flatMap(({ fields }) => fields['warning'] ?? []),
  };
}

const onServer = (test: (f: Fixture) => Promise<void>) =>
  withFixture({ servers: servers(), port: servers().port, entry, library: PG }, test);

describe.each(['none', 'retry', 'rerun', 'rerun from prepare'] as const)('with the failure "%s"', (failure) => {
  it.each<[string, Prepare]>([
    ['a step', (work) => work.step('pay', none)],
    ['a name and a step', async (work) => [work.alsoOnce('paid:1'), await work.step('pay', none)]],
    ['a step inside another', (work) => work.step('outer', () => work.step('inner', none))],
  ])('%s raises no warning', (_what, prepare) =>
    onServer(async (f) => {
      expect(await apply(f, prepare, failure)).toEqual({ warnings: [], logged: [] });
    }),
  );

  it('alsoOnce inside a step parks only a run that skips the step', () =>
    onServer(async (f) => {
      const skipsStep = failure === 'retry' || failure === 'rerun from prepare';
      const prepare: Prepare = (work) => work.step('pay', async () => work.alsoOnce('paid:1'));

      const { warnings } = await apply(f, prepare, failure, skipsStep ? ['parked', 0] : ['processed', 10]);

      expect(warnings.includes('work-in-step')).toBe(!skipsStep);
    }));

  it('a step with a random name raises unused-step if it ran twice', () =>
    onServer(async (f) => {
      let calls = 0;

      const { warnings } = await apply(f, (work) => work.step(randomUUID(), async () => ++calls), failure);

      const isRepeated = failure === 'retry' || failure === 'rerun from prepare';
      expect([calls, warnings]).toEqual(isRepeated ? [2, ['unused-step']] : [1, []]);
    }));
});

it('an afterCommit function in a step runs at once, so a retry loses nothing', () =>
  onServer(async (f) => {
    let calls = 0;
    const prepare: Prepare = (work) => work.step('pay', async () => entry.afterCommit(() => ++calls));

    expect([await apply(f, prepare, 'retry'), calls]).toEqual([{ warnings: [], logged: [] }, 1]);
  }));

/** Random histories of a Linear project's updates, across an upgrade from 0.21.0 and a rollback. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { aLinearProject, type Release } from '../../support/releases/a-linear-project.ts';

const HOUR = 3_600_000;

/** The revision of each update. Those with one revision share their ID on 0.21.0. */
const REVISIONS = { priority: 0, health: 0, recovery: 0, title: 1 };
const NAMES = Object.keys(REVISIONS);

const oneOf = fc.constantFrom;
const aStep = fc.oneof(
  { weight: 3, arbitrary: fc.record({ post: oneOf(...NAMES) }) },
  { weight: 2, arbitrary: fc.record({ workAfter: oneOf<number>(0, 5000, 61_000, HOUR) }) },
  fc.record({ name: oneOf(...NAMES), failure: oneOf('failed', 'parked', 'postponed', undefined) }),
  fc.record({ redrive: oneOf('console', 'command line') }),
);
type Step = typeof aStep extends fc.Arbitrary<infer T> ? T : never;
const someSteps = fc.array(aStep, { size: 'max', maxLength: 6 });

const aHistory = fc.record({
  source: fc.record({ process: oneOf('inline', 'queued'), retryFor: oneOf(undefined, HOUR) }),
  failures: fc.tuple(...NAMES.map(() => oneOf('failed', 'parked', undefined))),
  phases: fc.tuple(someSteps, someSteps, someSteps, someSteps),
});
type History = typeof aHistory extends fc.Arbitrary<infer T> ? T : never;

/** Runs each phase on its release. The handler then recovers, and an operator redrives whatever is parked. */
async function commitsAfter({ source, failures, phases }: History, releases: readonly Release[]) {
  const h = await aLinearProject(source);
  const updates = new Map(Object.entries(REVISIONS).map(([name, revision]) => [name, h.update(name, revision)]));
  for (const [n, name] of NAMES.entries()) h.failures.set(name, failures[n]);

  async function take(step: Step, release: Release): Promise<void> {
    h.clock.advance('workAfter' in step ? step.workAfter : 1);
    if ('post' in step) expect(await updates.get(step.post)?.(release)).toBeLessThan(300);
    if ('workAfter' in step) await h.work(release);
    if ('redrive' in step) h.redrive(step.redrive);
    if ('name' in step) h.failures.set(step.name, step.failure);
  }

  for (const [n, release] of releases.entries()) for (const step of phases[n] ?? []) await take(step, release);
  h.failures.clear();
  const wait = { workAfter: HOUR };
  for (const step of [wait, wait, { redrive: 'command line' } as const, wait, wait])
    await take(step, releases.at(-1) ?? 'current');

  expect([h.queued(), h.parked()]).toEqual([[], []]);
  return h.commits();
}

it.each<[string, readonly Release[]]>([
  ['an upgrade', ['older', 'current']],
  ['a rollback', ['older', 'current', 'older']],
  ['a second upgrade', ['older', 'current', 'older', 'current']],
])('commits no update twice, and no fewer updates than 0.21.0 alone, after %s', async (_what, releases) => {
  const property = fc.asyncProperty(aHistory, async (history) => {
    const commits = Object.values(await commitsAfter(history, releases));
    const alone = await commitsAfter(
      history,
      releases.map(() => 'older'),
    );

    expect(commits.filter((count) => count !== 1)).toEqual([]);
    expect(commits.length).toBeGreaterThanOrEqual(Object.keys(alone).length);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

it('commits every delivered update once on the current release alone', async () => {
  const property = fc.asyncProperty(aHistory, async (history) => {
    const delivered = history.phases.flat().flatMap((step) => ('post' in step ? [[step.post, 1]] : []));

    const commits = await commitsAfter(history, Array(4).fill('current'));

    expect(commits).toEqual(Object.fromEntries(delivered));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

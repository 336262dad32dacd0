/** A dry run plans one event at a time, but real repairs overlap and are retried. */
import { join } from 'node:path';
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { marshall, unmarshall } from '@aws-sdk/util-dynamodb';
import { expect, it } from 'vitest';
import { defineSources, stripe } from '../../../../../lambda/oncehook.ts';
import { addTable, withDryRuns } from '../../../../support/history/dry-runs.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';
import { writeProject } from '../../../../support/postgres/guide.ts';
import { entryOf, REPAIRS, SUBTLE_REPAIRS } from './overlapping-repairs.ts';

const ITEMS = [
  { sk: 'balance', credits: 2000, note: 'paid:', version: 1 },
  { sk: 'bonus', extra: 50 },
  { sk: 'pay#1', cents: 100, granted: 1000 },
  { sk: 'pay#2', cents: 100, granted: 1000 },
];

const EVENTS = { first: { payment: 'pay#1' }, second: { payment: 'pay#2' }, twin: { payment: 'pay#1', isTwin: true } };

/** Has an account with three events for each repair. */
async function anIncident(repairs: Readonly<Record<string, string>>) {
  const entry = join(writeProject({ 'webhooks.ts': entryOf(repairs) }), 'webhooks.ts');
  const h = await createTestSystem();
  await addTable(h, 'app', { pk: 'S', sk: 'S' });
  h.deploySources(defineSources({ stripe: { provider: stripe(), on: { '*': async () => {} } } }));
  h.setRelease('bad');
  for (const pk of Object.keys(repairs)) {
    for (const item of ITEMS)
      await h.stage.client.send(new PutItemCommand({ TableName: 'app', Item: marshall({ pk, ...item }) }));
    for (const [name, body] of Object.entries(EVENTS)) await h.deliver(`${pk}-${name}`, pk, body, 'stripe');
  }
  return { ...h, entry, dryRun: () => withDryRuns(h, entry, ['app'])('fix --release bad') };
}

const OVERLAP = /^Failed, .*: the amounts differ if repairs run at the same time, as real ones do \(.+\)\. work.query/;
const RETRY = /^Failed, .*: the amounts differ after a retry, which repeats your own client's write \(.+\)\. Use work/;
const warning = (word: string): RegExp => new RegExp(`^Warning, \\d events? \\(.*\\): ${word}: \\w`);

const CORRECT = /\nNext: correct the repair, and repeat the dry run\.$/;
const UNLESS_HARMLESS = /\nNext: correct the repair, and repeat the dry run\. Only if the warnings are harmless, .*$/;
const DEPLOY = /\nNext: check the changes\. Then deploy, and use --limit 1 in place of --dry-run\..*$/;

/** The exit code, the problem and the next step. Any other `ok_` repair passes, and any other `no_` one fails by overlap. */
const EXPECTED: Readonly<Record<string, readonly [number, RegExp | undefined, RegExp]>> = {
  no_ownAdd: [2, RETRY, CORRECT],
  no_ownReadWrite: [2, RETRY, CORRECT],
  no_ownMarker: [2, RETRY, CORRECT],
  // The first event overlaps none, so it is planned, with a warning.
  no_ownWriteFirst: [2, warning('outside-write'), CORRECT],
  no_ownLogFirst: [2, warning('outside-write'), CORRECT],
  no_lateWrite: [2, /^Not previewed, 3 events .*calls work after it has returned, which has no effect/, CORRECT],
  no_stepIfOverlapping: [2, /^Not previewed, 1 event .*reaches the step mail/, /\nNext: test the repair with .*$/],
  no_forEach: [2, /^Failed.*was still running/, CORRECT],
  // Text is not compared, because correct repairs write fresh IDs.
  no_text: [0, undefined, DEPLOY],
  ok_ownSet: [0, warning('outside-write'), UNLESS_HARMLESS],
  ok_readsOwnWrite: [0, warning('outside-write'), UNLESS_HARMLESS],
  ok_ownLock: [0, warning('outside-write'), UNLESS_HARMLESS],
  no_caught: [2, /^Failed.*work\.emit/, CORRECT],
  no_notFound: [2, /^Failed.*returned statusCode 404/, CORRECT],
  no_prefetch: [2, /^Failed.*was still running/, CORRECT],
  // The balance is right, but the plan's version is not.
  ok_setAndCounter: [2, /as real ones do \(app\.version\)/, CORRECT],
};

it.each(Object.entries({ ...REPAIRS, ...SUBTLE_REPAIRS }))('judges the repair %s', async (name, repair) => {
  const [exitCode, problem, next] =
    EXPECTED[name] ?? (name.startsWith('ok_') ? [0, undefined, DEPLOY] : [2, OVERLAP, CORRECT]);
  const h = await anIncident({ [name]: repair });

  const { code, printed, notes } = await h.dryRun();

  const problems = printed.filter((line) => /^(Warning|Failed|Not previewed)/.test(line));
  expect([code, problems[0]], notes).toEqual([exitCode, problem && expect.stringMatching(problem)]);
  expect(notes).toMatch(next);
});

it.each([
  ['no_queryAdd', 2, -3400],
  ['ok_queryThenGet', 0, 200],
])('the dry run of %s exits with %i, and overlapping real repairs leave %i', async (name, exitCode, credits) => {
  const h = await anIncident({ [name]: REPAIRS[name] ?? '' });
  const { code } = await h.dryRun();
  const { sources, hooks } = await import(h.entry);
  const allHaveRead = Promise.withResolvers<void>();
  let runs = 0;
  hooks.beforeCommit = () => (++runs === 3 ? allHaveRead.resolve() : allHaveRead.promise);

  h.deploySources(sources);
  await h.run('events repair fix --release bad --yes');
  await Promise.all([h.work(), h.work(), h.work()]);
  await h.workAll();

  const balance = (await h.items('app')).map((item) => unmarshall(item)).find(({ sk }) => sk === 'balance');
  expect([code, balance?.['credits']]).toEqual([exitCode, credits]);
});

it('runs a repair that reads with work.get once for each event', async () => {
  const count = "globalThis.runs = (globalThis.runs ?? 0) + 1; set('balance', 'runs', globalThis.runs);";
  const h = await anIncident({ counted: `await get('balance', 'runs'); ${count}` });

  const { code, printed } = await h.dryRun();

  expect([code, printed[1]]).toEqual([0, '  runs: none → 3']);
});

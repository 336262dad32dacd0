/** The parts of a dry run that need no repair to run. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createPlannedChanges } from '../../../../../cli/events/repair/planned-changes.ts';
import type { Item } from '../../../../../lambda/core/encoding/attribute-value.ts';
import { epochMs } from '../../../../../lambda/core/time.ts';
import { TEST_ENTRY } from '../../../../support/app/paths.ts';
import { aBadRelease } from '../../../../support/history/a-bad-release.ts';
import { withDryRuns } from '../../../../support/history/dry-runs.ts';

const REPAIR = 'tenfold --release bad';
const NOW = epochMs(Date.UTC(2026, 11, 1));

function planOf(...changes: readonly (readonly [string, Item | undefined, Item | undefined])[]): readonly string[] {
  const planned = createPlannedChanges();
  for (const [id, before, after] of changes)
    planned.add({ changes: [{ id, table: 'accounts', key: { id: { S: id } }, before, after }], messages: [] });
  return [...planned.lines(), ...planned.totals(NOW)];
}

it('adds up decimals and 38 digits exactly', () => {
  const large = '9'.repeat(37);

  expect(planOf(['a', { n: { N: '0.1' } }, { n: { N: '0.3' } }], ['b', undefined, { n: { N: large } }]).at(-1)).toBe(
    `Total change of accounts.n: +${large}.2`,
  );
});

it('does not add up times in milliseconds or seconds', () => {
  const [at, expires] = [{ N: `${NOW}` }, { N: `${NOW / 1000 + 90 * 86_400}` }];
  const after = { at, expires, n: { N: '2' } };

  const lines = planOf(['a', { at: { N: `${NOW - 329_485}` } }, after], ['b', undefined, after]);

  expect(lines.filter((line) => /total/i.test(line))).toEqual([
    'Total change of accounts.n: +4',
    'No total for what looks like a time: accounts.at, accounts.expires',
  ]);
});

it('adds up an amount of which only some values look like a time', () => {
  const [large, small] = [{ n: { N: `${NOW / 1000}` } }, { n: { N: '1' } }];

  expect(planOf(['a', undefined, small], ['b', undefined, large]).at(-1)).toBe(
    `Total change of accounts.n: +${NOW / 1000 + 1}`,
  );
});

it('does not show an empty map as removed when it gains a member, or as new when it loses its last', () => {
  const [empty, filled] = [{ refunds: { M: {} } }, { refunds: { M: { re_1: { S: 'due' } } } }];

  const lines = planOf(['a', empty, filled], ['b', filled, empty], ['c', empty, {}]);

  expect(lines.filter((line) => line.startsWith(' '))).toEqual([
    '  refunds.re_1: none → "due"',
    '  refunds.re_1: "due" → none',
    '  refunds: {} → none',
  ]);
});

it('omits an item that a later event restores', () => {
  const [one, two] = [{ n: { N: '1' } }, { n: { N: '2' } }];

  expect(planOf(['a', one, two], ['a', two, one])).toEqual([]);
});

it('tells a member of a map from an attribute with a dot in its name', () => {
  expect(planOf(['a', {}, { a: { M: { b: { N: '1' } } }, 'a.b': { N: '2' } }]).slice(-2)).toEqual([
    'Total change of accounts.a.b: +1',
    'Total change of accounts."a.b": +2',
  ]);
});

it("keeps users' keys, names, values and messages on their own lines, without control characters", () => {
  const S = 'x\nTotal change of accounts.n: 0\u001b[2J\u009b\u202e\u2028';
  const planned = createPlannedChanges();
  const change = { id: 'a', table: 'accounts', key: { id: { S } }, before: undefined };
  planned.add({
    changes: [{ ...change, after: { [S]: { N: '1' }, text: { S } } }],
    messages: [{ topic: S, payload: S }],
  });

  const lines = [...planned.lines(), ...planned.totals(NOW)];

  expect(lines).toEqual(Array.from({ length: 6 }, () => expect.stringMatching(/^[ -~→]+$/)));
});

it.each(['--stop', '--resume', '--json'])('refuses --dry-run with %s', async (flag) => {
  const h = await aBadRelease();

  expect(await h.run(`events repair tenfold --dry-run ${flag}`)).toMatchObject({
    code: 1,
    notes: expect.stringContaining('cannot be used with'),
  });
});

it.each([
  ['has no dry run', { 'index.js': '' }],
  ['has another protocol', { 'index.js': '', 'plan-process.mjs': "process.send({ kind: 'started', protocol: 0 });" }],
])('names the command that installs oncehook-local if the installed one %s', async (_, files) => {
  const project = mkdtempSync(join(tmpdir(), 'oncehook-dry-run-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const folder = join(project, 'node_modules/oncehook-local');
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const dryRun = withDryRuns(await aBadRelease(), TEST_ENTRY, []);

  expect(await dryRun(REPAIR, { project })).toMatchObject({
    code: 1,
    notes: expect.stringMatching(/the same version of oncehook-local.*npm install --save-dev/),
  });
});

/** The source `secret` has no history, as no source had in a stack that left `history` unset before 0.24.0. */
import { expect, it } from 'vitest';
import { Permanent } from '../../../../../lambda/oncehook.ts';
import { anOutage } from '../../../../support/history/an-outage.ts';

/** Each source has one failing event, and two parked ones. */
async function withUnfinishedEvents(...sources: readonly string[]) {
  const stack = await anOutage();
  for (const source of sources) await stack.fail([`${source}-failing`], source);
  stack.route.error = new Permanent('no account');
  for (const source of sources) await stack.fail([`${source}-1`, `${source}-2`], source);
  return stack;
}

it.each([
  ['--status parked', '2 unfinished events', 'inbox list --status parked'],
  ['--status failed', '1 unfinished event', 'inbox list --status failed'],
  ['--tag cus_7', '3 unfinished events', 'inbox list --stack'],
])('events list %s reports %s without a record, and suggests %s', async (options, counted, command) => {
  const stack = await withUnfinishedEvents('app', 'secret');

  const { code, notes } = await stack.run(`events list ${options}`);

  expect(code).toBe(0);
  expect(notes).toContain(
    `Not searched: at least ${counted} that history did not record. See: npx oncehook ${command}`,
  );
});

it.each([
  ['history has every event', 'app', '--status parked'],
  ['the filter excludes them', 'secret', '--status parked --source app'],
  ['the search is for finished events', 'secret', '--status processed'],
])('reports no unrecorded events if %s', async (_, source, options) => {
  const stack = await withUnfinishedEvents(source);

  const { code, notes } = await stack.run(`events list ${options}`);

  expect([code, notes.includes('Not searched')]).toEqual([0, false]);
});

it('does not count a discarded event', async () => {
  const stack = await withUnfinishedEvents('secret');
  await stack.run('dlq discard --id secret-1 --reason test --yes');

  expect((await stack.run('events list --status parked')).notes).toContain('at least 1 unfinished event ');
});

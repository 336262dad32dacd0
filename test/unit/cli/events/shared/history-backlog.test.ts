/** Commands that select from history wait for its queued writes, and say when they may have missed some. */
import { describe, expect, it } from 'vitest';
import { CliError } from '../../../../../cli/base/cli-error.ts';
import { UserError } from '../../../../../lambda/core/user-error.ts';
import { aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { HISTORY_QUEUE } from '../../../../support/history/test-system.ts';

/** A bad release has applied two events, and the record of `late` is still queued. */
async function aBacklog() {
  const h = await aLedger();
  h.release('bad', { on: { paid: credit(10) } });
  await h.pay('recorded');
  h.setOutage(true);
  await h.pay('late');
  h.setOutage(false);
  h.release('fixed', TENFOLD);
  return h;
}

describe.each([
  ['repair tenfold --source ledger --release bad', 2, 2],
  ['repair tenfold recorded', 0, 1],
  ['replay --source ledger --release bad --reason test', 2, 2],
  ['replay recorded --reason test', 0, 1],
  ['backfill', 0, 0],
  ['erase --tag cus_7 --reason test', 2, 2],
  ['erase --tag cus_7 --reason test --complete', 2, 2],
])('events %s', (command, codeIfBehind, selected) => {
  const line = `events ${command} --yes --json`;

  it(`warns and exits with ${codeIfBehind} if the queue does not empty`, async () => {
    const h = await aBacklog();

    expect(await h.run(line)).toMatchObject({ code: codeIfBehind, notes: expect.stringContaining('may miss events') });
  });

  it('selects every event without a warning if the queue empties at the end of the minute', async () => {
    const h = await aBacklog();
    const end = h.clock.now() + 60_000;
    h.clock.onWait = async (ms) => {
      if (h.clock.now() + ms === end) await h.workAll(HISTORY_QUEUE);
    };

    const { code, printed, notes } = await h.run(line);

    expect([code, printed.length]).toEqual([0, selected]);
    expect(notes).not.toMatch(/history queue|queued history/);
  });

  it('keeps its exit code if it may not read the depth', async () => {
    const h = await aBacklog();
    h.deployment.historyQueue = async () => ({ depth: () => Promise.reject(new UserError('Access denied')) });

    expect(await h.run(line)).toMatchObject({ code: 0, notes: expect.stringContaining('Could not check for queued') });
  });
});

it.each([
  'repair tenfold --release bad',
  'replay --release bad --reason test',
  'erase --tag cus_7 --reason test --complete',
])('events %s ends with the backlog', async (command) => {
  const { notes } = await (await aBacklog()).run(`events ${command} --yes`);

  expect(notes).toMatch(/(Warning:|Incomplete\.) History was behind.*(\nNext: .*)?$/);
});

it.each([
  ['repair tenfold --release bad', true],
  ['replay --source ledger --release bad --reason test', true],
  ['backfill', true],
  ['erase --tag cus_7 --reason test', true],
  ['erase --tag nobody --reason test', true],
  ['erase --tag cus_7 --reason test --complete', true],
  ['repair tenfold recorded', false],
  ['erase recorded --reason test', false],
])('after a stale depth of zero, events %s exits with 0, and ends with a note: %s', async (command, hasNote) => {
  const h = await aBacklog();
  const depths = [0];
  h.deployment.historyQueue = async () => ({ depth: async () => depths.pop() ?? 1 });

  const { code, notes } = await h.run(`events ${command} --yes`);

  expect([code, /history queue now holds about 1 message.*(\nNext: .*)?$/.test(notes)]).toEqual([0, hasNote]);
});

it('refuses a mistyped repair without waiting', async () => {
  const h = await aBacklog();
  const start = h.clock.now();

  expect([(await h.run('events repair tenfol --release bad')).code, h.clock.now()]).toEqual([1, start]);
});

it.each([
  ['not-granted', true],
  ['throttled', false],
] as const)('after an error of the kind %s, blames the policy: %s', async (kind, isBlamed) => {
  const h = await aBacklog();
  h.deployment.historyQueue = async () => ({ depth: () => Promise.reject(new CliError(kind, 'SQS failed')) });

  expect((await h.run('events backfill --yes')).notes).toContain(
    `writes. ${isBlamed ? 'That needs the policy' : 'SQS failed'}`,
  );
});

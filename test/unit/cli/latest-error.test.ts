import { expect, it } from 'vitest';
import { extremesOf, readBacklog } from '../../../cli/records/waiting.ts';
import type { FailureKind } from '../../../lambda/core/failure-kind.ts';
import { plus, toIso } from '../../../lambda/core/time.ts';
import { onceConsumer } from '../../../lambda/oncehook.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { anOutage } from '../../support/history/an-outage.ts';
import { T0 } from '../../support/manual-clock.ts';

/** @param errors The name of each event's last error, its attempts and its kind, oldest first. @returns the index shown. */
async function shownOf(...errors: readonly (readonly [string, number, FailureKind?])[]): Promise<number> {
  const stack = await anOutage({ isOff: true });
  await stack.fail(['e1']);
  const inbox = (await readBacklog(stack.services)).sample[0]?.inbox ?? expect.fail();
  const events = errors.map(([name, attempts, kind], n) => {
    const lastError = { ...(inbox.lastError ?? expect.fail()), name, kind, at: toIso(plus(T0, n)) };
    return { record: undefined, inbox: { ...inbox, lastError, row: { ...inbox.row, attempts, lastError } } };
  });
  return Date.parse(extremesOf(events).latestError?.at ?? '') - T0;
}

it.each([
  'LockBusy',
  'LockLost',
  'ReadConflict',
  'SequenceChanged',
  'EarlierIdTaken',
  'TooLittleTime',
  'RepairRunning',
  'RetryLater',
  'DefaultScope',
  'DatabaseBusy',
])('a later %s does not hide the latest failure', async (name) => {
  expect(await shownOf(['Error', 1], ['Error', 1], [name, 0], [name, 1])).toBe(1);
});

it('prefers the wait of a message that has failed to that of one that has never run', async () => {
  expect(await shownOf(['LockBusy', 1], ['LockBusy', 0])).toBe(0);
});

it('prefers contention to a planned wait', async () => {
  expect(await shownOf(['LockBusy', 0], ['RetryLater', 0])).toBe(0);
});

it.each([
  ['CommitFailed', 'commit-busy', 0],
  ['CommitFailed', 'commit-unknown', 1],
  ['ForwardFailed', 'route-busy', 0],
  ['ForwardFailed', 'timeout', 1],
] as const)('of an error and a later %s of the kind %s, the one at index %i is shown', async (name, kind, shown) => {
  expect(await shownOf(['Error', 1], [name, 0, kind])).toBe(shown);
});

it("stats, doctor and the console show an API's error while two messages share a serialize key", async () => {
  const handle = () => Promise.reject(new Error('the API is down'));
  const m = await aMailer({ consumer: onceConsumer({ receipt: { serialize: () => 'one', handle } }) });
  for (const id of ['e1', 'e2']) {
    await m.payAs('cus_7', id).then(m.consume);
    m.clock.advance(1000);
  }

  const reports = [await m.run('stats'), await m.run('doctor --no-probes'), await m.call('waiting')];

  for (const report of reports) expect(JSON.stringify(report)).toContain('the API is down');
});

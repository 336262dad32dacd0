import { describe, expect, it } from 'vitest';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { credit } from '../../../support/history/a-bad-release.ts';
import { aMailer, mail } from '../../../support/history/a-mailer.ts';

/* The output of the `events` commands. Users and their scripts depend on this text, so review every change. */

/**
 * The release `bad` has processed `e_done`, whose receipt has failed once, and left a failed, a parked and an ignored
 * event. The deployed release has the missing handler and a repair.
 */
async function aScene() {
  const m = await aMailer();
  const failing = () => Promise.reject(new Error('the ledger is closed'));
  const broken = () => Promise.reject(new Permanent('no such account'));
  m.release('bad', { on: { paid: mail('receipt'), failing, broken } });
  m.api.fail();
  await m.deliver('e_done', 'paid', {}, 'ledger');
  await m.consume();
  await m.deliver('e_failed', 'failing', {}, 'ledger');
  await m.deliver('e_parked', 'broken', { customer: 'cus_8' }, 'ledger');
  await m.deliver('e_ignored', 'refunded', { customer: 'cus_8' }, 'ledger');
  const on = { paid: mail('receipt'), failing, broken, refunded: credit(-1) };
  m.release('fixed', { on, repairs: { 'top-up': { paid: credit(9) } } });
  return m;
}

describe('command output', () => {
  it.each([
    ['list', 'list'],
    ['list-json', 'list --json'],
    ['show', 'show e_done'],
    ['show-json', 'show e_failed --json'],
    ['export', 'export e_done'],
    ['retry', 'retry --all --yes'],
    ['retry-messages', 'retry --messages --all --yes'],
    ['park', 'park --tag cus_7 --reason deleted --yes'],
    ['park-messages', 'park --messages --tag cus_7 --reason deleted --yes'],
    ['park-messages-json', 'park --messages e_done --yes --json'],
    ['backfill', 'backfill --yes'],
    ['repair', 'repair top-up --release bad --yes'],
    ['repair-stop', 'repair top-up --stop --yes'],
    ['replay', 'replay e_done --reason wrong --yes'],
    ['replay-release', 'replay --release bad --reason wrong --yes'],
    ['erase', 'erase --tag cus_7 --reason request --yes'],
  ])('matches the golden file events-%s', async (name, line) => {
    const scene = await aScene();

    const { printed, notes, code } = await scene.run(`events ${line}`);

    const text = [...printed, '--- standard error', notes, `exit code ${code}`, ''].join('\n');
    await expect(text).toMatchFileSnapshot(`../../../golden/cli/events-${name}.txt`);
  });
});

/** An erasure removes the records that keep a resend from repeating a call. */
import { expect, it } from 'vitest';
import { hours, Permanent } from '../../../../lambda/oncehook.ts';
import { aPayer } from '../../../support/history/a-payer.ts';

const DISCARD = 'dlq discard --all --reason done --yes';
const ERASE = 'events erase ledger e1 --reason gdpr --yes';

async function resendAfter(call: 'finished' | 'open' | 'no', commands: readonly string[]) {
  let hasBug = true;
  const p = await aPayer((post) => async (_event, work) => {
    if (call !== 'no' || !hasBug) await work.step('pay-ann', post);
    if (hasBug) throw new Permanent('a bug');
  });
  p.api.losesResponses = call === 'open';
  await p.pay('e1');
  await p.passHours(call === 'open' ? 22 : 1);
  for (const command of commands) expect((await p.run(command)).code).toBe(0);
  // Without this, the resend of an erased event is dropped.
  await p.run('inbox clear ledger e1 --reason mistake --yes');
  p.clock.advance(hours(30));
  hasBug = false;
  p.api.losesResponses = false;
  await p.pay('e1');
  await p.pass(2);
  return p;
}

it.each([
  ['finished', [DISCARD, ERASE]],
  ['open', [DISCARD, ERASE]],
  ['finished', [`${ERASE} --complete`]],
  ['open', [`${ERASE} --complete`]],
  ['open', ['inbox clear ledger e1 --reason again --yes', `${ERASE} --complete`]],
] as const)(
  'a resend after a clear does not repeat the %s call after %j, until an operator confirms it',
  async (call, commands) => {
    const p = await resendAfter(call, commands);

    const row = await p.rowOf('e1');
    expect([row.status, row.unconfirmed?.name, p.api.payouts]).toEqual(['parked', 'Unconfirmed', 1]);
    expect(JSON.stringify(row)).not.toContain('pay-ann');
    expect((await p.confirm('e1')).status).toBe('processed');
  },
);

it('a resend after a clear applies an erased event that had made no call', async () => {
  const p = await resendAfter('no', [DISCARD, ERASE]);

  expect([(await p.rowOf('e1')).status, p.api.payouts]).toEqual(['processed', 1]);
});

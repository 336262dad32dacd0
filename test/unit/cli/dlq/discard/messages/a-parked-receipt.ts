import { Permanent } from '../../../../../../lambda/oncehook.ts';
import { aCorrectingMailer } from '../../../../../support/history/a-mailer.ts';

export const REPLAY = 'events replay ledger a1 --reason wrong --yes';
export const DISCARD = 'dlq discard --queue outbox --all --reason rest --yes';

/** The consumer has parked the receipt of `a1`, and parks every other copy too. */
export async function aParkedReceipt() {
  const m = await aCorrectingMailer();
  m.api.fail(() => new Permanent('no such template'));
  await m.payAs('cus_a', 'a1');
  await m.consume();
  m.clock.advance(1000);
  return m;
}

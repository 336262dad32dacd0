/** Parked repairs. */

import { type Handler, Permanent } from '../../../../lambda/oncehook.ts';
import { add } from '../../history/a-parking-shop.ts';
import { group, type Shop } from './case.ts';
import { payAgain, throwing } from './traffic.ts';

export const REPAIRS = group('repairs', (walk) => {
  const REPAIR = ['events', 'repair', 'tenfold-credit'];
  const takeBack: Handler = async (_event, work) => add(work, -900);
  const repairing = (shop: Shop, paid: Handler) => shop.deploy({ repairs: { 'tenfold-credit': { paid } } });

  /** A release has credited `evt_1` and `evt_2` tenfold, and the repair of `evt_2` has failed with this error. */
  async function failRepair(shop: Shop, error: Error): Promise<void> {
    await shop.deploy({ on: { paid: async (_event, work) => add(work, 1000) } });
    for (const id of ['evt_1', 'evt_2']) await shop.send(id);
    await repairing(shop, takeBack);
    await shop.oncehook(...REPAIR, 'evt_1');
    await repairing(shop, throwing(error));
    await shop.oncehook(...REPAIR, 'evt_2');
    await repairing(shop, takeBack);
  }

  walk('stopped RepairStopped', 'the repair is right', async (shop, read) => {
    await failRepair(shop, new Error('down'));
    await shop.oncehook(...REPAIR, '--stop');
    await shop.wait(1);
    const follow = await read();
    await follow('--resume');
    await follow('redrive');
    await shop.oncehook(...REPAIR, 'evt_2');
    return 200;
  });

  walk('replaced ApplicationReplaced', 'the data is corrected by hand', async (shop, read) => {
    await failRepair(shop, new Permanent('unknown plan'));
    await shop.oncehook('events', 'replay', 'evt_2', '--reason', 'again');
    await shop.oncehook('dlq', 'redrive', '--all');
    const follow = await read();
    await shop.addByHand(-900 - 100);
    await follow('discard');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 300;
  });

  walk('EventRowExpired', 'the data still has the mistake', async (shop, read) => {
    await failRepair(shop, new Permanent('unknown plan'));
    await shop.passDays(21);
    await shop.oncehook('dlq', 'redrive', '--all');
    await (await read())('--process-expired');
    await payAgain(shop);
    return 300;
  });
});

/** Events that are parked because of a name given to `alsoOnce`. */

import { type Handler, Permanent, verbatim } from '../../../../lambda/oncehook.ts';
import { credit, fieldOf } from '../../history/a-parking-shop.ts';
import { group } from './case.ts';
import { payAgain, throwing } from './traffic.ts';

/** A source that credits each payment once under a name. */
const naming = (nameOf: (order: string, work: Parameters<Handler>[1]) => string, options = {}) => {
  const paid: Handler = async (event, work) => {
    work.alsoOnce(nameOf(fieldOf(event, 'order'), work), { amount: fieldOf(event, 'amount') }, options);
    await credit(event, work);
  };
  return { on: { paid } };
};

const byOrder = (order: string): string => `paid:${order}`;

export const NAMES = group('names', (walk) => {
  walk('LateTwin', 'the name stands for one change forever', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    await shop.send('evt_1', { order: '1001' });
    await shop.passDays(15);
    await shop.send('evt_2', { order: '1001' });
    const follow = await read();
    await shop.deploy(naming(byOrder, { forever: true }));
    await follow('redrive');
    await shop.passDays(15);
    await payAgain(shop, { order: '1001' });
    return 100;
  });

  walk('LateTwin', 'each renewal gets its own name', async (shop, read) => {
    await shop.deploy(naming(() => 'renewal:sub_1'));
    await shop.send('evt_1', { order: 'in_1' });
    await shop.passDays(30);
    await shop.send('evt_2', { order: 'in_2' });
    const follow = await read();
    await shop.deploy(naming((invoice) => (invoice === 'in_1' ? 'renewal:sub_1' : `renewal:sub_1:${invoice}`)));
    await follow('redrive');
    await shop.send('twin', { order: 'in_2' });
    await shop.passDays(30);
    await payAgain(shop, { order: 'in_3' });
    return 300;
  });

  walk('TwinMismatch', 'one payment was reported twice', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    await shop.send('evt_1', { order: '1001', amount: 4900 });
    await shop.send('evt_2', { order: '1001', amount: 7000 });
    const follow = await read();
    await follow('evt_1 --body');
    await follow('evt_2 --body');
    await shop.addByHand(2100);
    await follow('discard');
    await payAgain(shop, { order: '1002' });
    return 7100;
  });

  walk('TwinMismatch "null"', 'the text is real', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    for (const id of ['evt_1', 'evt_2']) await shop.send(id, { order: 'null' });
    await (await read())('discard');
    await shop.deploy(naming((order, work) => byOrder(verbatim(work, order))));
    await payAgain(shop, { order: 'null' });
    return 100;
  });

  walk('TwinMismatch "null"', 'a value is missing', async (shop, read) => {
    await shop.deploy(naming(() => `paid:${null}`));
    await shop.send('evt_1', { order: '1001', nickname: 'null' });
    await shop.send('evt_2', { order: '1002', nickname: 'null' });
    await read();
    const { paid } = naming(byOrder).on;
    await shop.deploy({
      on: { paid: async (event, work) => (fieldOf(event, 'order') === '1001' ? undefined : paid(event, work)) },
    });
    await shop.oncehook('dlq', 'redrive', '--id', 'evt_2');
    for (const order of ['1001', '1002', '1003']) await shop.send(`late_${order}`, { order, nickname: 'null' });
    return 300;
  });

  walk('TwinForgotten', 'the change is missing', async (shop, read) => {
    await shop.deploy({ on: { paid: throwing(new Permanent('unknown plan')) } });
    await shop.send('evt_2', { order: '1001' });
    await shop.passDays(30);
    await shop.deploy(naming(byOrder));
    await shop.oncehook('dlq', 'redrive', '--all');
    await (await read())('--process-expired');
    await payAgain(shop, { order: '1001' });
    return 100;
  });
});

/** Parked outbox messages. */

import { expect } from 'vitest';
import { createConsumeFunction } from '../../../../lambda/entry/consume-function.ts';
import { onceConsumer, type Work } from '../../../../lambda/oncehook.ts';
import { mail } from '../../history/a-mailer.ts';
import { add, fieldOf } from '../../history/a-parking-shop.ts';
import { group, type Shop } from './case.ts';
import { payAgain } from './traffic.ts';

export const MESSAGES = group('outbox messages', (walk) => {
  walk('retry-period-ended', "the same command takes a message's ID", async (shop, read) => {
    await shop.deploy({ on: { paid: mail('receipt') } });
    shop.api.fail();
    await shop.send('evt_2', { customer: 'cus_7' });
    await shop.wait(22);
    const follow = await read();
    shop.api.recover();
    await follow('redrive');
    await payAgain(shop, { customer: 'cus_7' });
    expect(shop.api.sent).toEqual(['ledger#evt_2#1', 'ledger#evt_3#1']);
    return 0;
  });

  /** Deploys a chain whose first stage adds 100, and whose second adds 1 after running `more`. */
  function deployChain(shop: Shop, more: (work: Work, order: string) => unknown): Promise<void> {
    const consumer = onceConsumer<{ order: string }>(async ({ topic, payload: { order } }, work) => {
      if (topic === 'mail') await more(work, order);
      else work.alsoOnce(`order:${order}`);
      add(work, topic === 'mail' ? 1 : 100);
      if (topic === 'ship') work.emit('mail', { order });
    });
    shop.deployConsumer({
      onceConsumer,
      createConsumeFunction: (settings, parts) => createConsumeFunction(settings, { ...parts, consumer }),
    });
    return shop.deploy({ on: { paid: async (event, work) => work.emit('ship', { order: fieldOf(event, 'order') }) } });
  }

  walk('NameOfChain', 'the later stage gets its own name', async (shop, read) => {
    await deployChain(shop, (work, order) => work.alsoOnce(`order:${order}`));
    await shop.send('evt_2', { order: '1001' }).then(shop.settle);
    const follow = await read();
    await deployChain(shop, (work, order) => work.alsoOnce(`tracking:${order}`));
    await follow('redrive');
    await shop.send('twin', { order: '1001' });
    await payAgain(shop, { order: '1002' });
    return 202;
  });

  walk('ChainLoop', 'the emit is removed, and the step before it is not repeated', async (shop, read) => {
    const charge = (work: Work) => work.step('fee', async () => void (await shop.addByHand(-10)));
    await deployChain(shop, (work, order) => charge(work).then(() => work.emit('ship', { order })));
    await shop.send('evt_2', { order: '1001' }).then(shop.settle);
    const follow = await read();
    await deployChain(shop, charge);
    await follow('redrive');
    await payAgain(shop, { order: '1002' });
    return 182;
  });
});

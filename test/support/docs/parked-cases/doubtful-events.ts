/** Events that may have been applied already, or were discarded. */

import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { WINDOWS_KEY } from '../../../../lambda/contract.ts';
import { days, toIso } from '../../../../lambda/core/time.ts';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../config.ts';
import { provider } from '../../history/a-parking-shop.ts';
import { group, type Shop } from './case.ts';
import { payAgain, sendTo, throwing } from './traffic.ts';

export const DOUBTFUL_EVENTS = group('old and doubtful events', (walk) => {
  const daysAgo = (shop: Shop, count: number) => ({ at: Math.floor((shop.clock.now() - days(count)) / 1000) });

  walk('expired', 'it was applied before', async (shop, read) => {
    await sendTo({})(shop);
    await shop.passDays(30);
    await shop.resend('evt_2');
    await (await read())('discard');
    await payAgain(shop);
    return 200;
  });

  walk('expired', 'it was never applied', async (shop, read) => {
    await shop.deploy();
    await shop.send('evt_2', daysAgo(shop, 30));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  walk('EarlierWindow', 'it was never applied', async (shop, read) => {
    const Item = { id: { S: WINDOWS_KEY }, until3: { N: String(shop.clock.now() - days(1)) } };
    await shop.stage.client.send(new PutItemCommand({ TableName: TABLES.inbox, Item }));
    await shop.deploy();
    await shop.send('evt_2', daysAgo(shop, 5));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  for (const [way, command, balance] of [
    ['the reason still holds', 'discard', 100],
    ['the discard was a mistake', 'redrive', 200],
  ] as const)
    walk('Discarded operator', way, async (shop, read) => {
      await sendTo({ on: { paid: throwing(new Permanent('unknown plan')) } })(shop);
      await shop.oncehook('dlq', 'discard', '--id', 'evt_2', '--reason', 'fraud');
      await shop.deploy();
      await shop.resend('evt_2');
      await (await read())(command);
      await payAgain(shop);
      return balance;
    });

  walk('BeforeCutover', 'the old endpoint missed it', async (shop, read) => {
    await shop.deploy({ parkBefore: toIso(shop.clock.now()) });
    await shop.send('evt_2', daysAgo(shop, 1));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  walk('ambiguous-id AmbiguousId', "the sender's retries change the body", async (shop, read) => {
    const sendTwice = (id: string) => shop.send(id).then(() => shop.send(id, { attempt: 2 }));
    await shop.deploy();
    await sendTwice('evt_2');
    await (await read())('discard');
    await shop.deploy({ provider: provider({ uniqueIds: true }) });
    await sendTwice('evt_3');
    return 200;
  });

  walk('ambiguous-id AmbiguousId', 'it is another event', async (shop, read) => {
    await sendTo({})(shop);
    await shop.send('evt_2', { amount: 50 });
    await (await read())('--process-ambiguous');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 250;
  });
});

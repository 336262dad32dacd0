/** Work that is parked because its attempts failed or could not start. */

import { expect } from 'vitest';
import { hours } from '../../../../lambda/core/time.ts';
import { type Handler, Permanent, RetryLater } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../config.ts';
import { mail } from '../../history/a-mailer.ts';
import { credit } from '../../history/a-parking-shop.ts';
import { DEAD_LETTERS, EVENTS, MAX_ATTEMPTS } from '../../receiver.ts';
import { group, type Shop } from './case.ts';
import { aBank, FAILING, fixAndRedrive, payAgain, sendTo, throwing, whileWaiting } from './traffic.ts';

/** Parks `evt_2` by letting the worker die in each attempt, after `before`. */
async function crash(shop: Shop, before: (work: Parameters<Handler>[1], die: () => Promise<never>) => unknown) {
  await sendTo(FAILING)(shop);
  for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
    const { promise: died, resolve } = Promise.withResolvers<void>();
    const paid: Handler = async (_event, work) => void (await before(work, () => new Promise(() => resolve())));
    await shop.deploy({ on: { paid } });
    shop.clock.advance(hours(1));
    await Promise.race([died, shop.work()]);
  }
  await shop.wait(1);
}

export const FAILED_ATTEMPTS = group('failed attempts', (walk) => {
  walk('retry-period-ended', 'the account is created', fixAndRedrive(sendTo(FAILING, 22)));

  walk('max-attempts', 'the outage ends', fixAndRedrive(sendTo({ ...FAILING, retryFor: undefined as never }, 3)));

  walk(
    'retry-later-too-long',
    'what it waits for arrives',
    fixAndRedrive(sendTo({ on: { paid: throwing(new RetryLater(600, 'no payment yet')) } }, 26)),
  );

  walk(
    'permanent',
    'the handler learns the plan',
    fixAndRedrive(sendTo({ on: { paid: throwing(new Permanent('unknown plan')) } })),
  );

  walk(
    'permanent CommitFailed',
    'the rejected write is corrected',
    fixAndRedrive(
      sendTo({
        on: {
          paid: async (_event, work) => work.write({ Put: { TableName: TABLES.accounts, Item: { id: 'cus_7' } } }),
        },
      }),
    ),
  );

  walk(
    'crashes Crashed',
    'the handler is fixed',
    fixAndRedrive((shop) => crash(shop, (_work, die) => die())),
  );

  walk('crashes', 'a step has paid, and the redrive comes two days later', async (shop, read) => {
    const pay = aBank(shop);
    await crash(shop, (work, die) => work.step('pay', (key) => pay(key).then(die)));
    const follow = await read();
    await shop.passDays(2);
    await shop.deploy({ on: { paid: (_event, work) => work.step('pay', (key) => pay(key)) } });
    await follow('redrive');
    await (await read('unconfirmed Unconfirmed'))('discard');
    await payAgain(shop);
    return -200;
  });

  walk(
    'receives',
    'the worker starts again',
    fixAndRedrive(async (shop) => {
      await shop.deploy({ process: 'queued' });
      await shop.sendSigned('ledger', { body: shop.bodyOf('evt_2') });
      for (const _receive of [1, 2]) shop.queues.receiveBatch(EVENTS, 0, { maxReceives: 1, dlq: DEAD_LETTERS });
    }),
  );

  walk('rate-limited RateLimited', 'the limit is raised', async (shop, read) => {
    const limitedTo = (perSecond: number) =>
      shop.deploy({ on: { paid: { handle: credit, rateLimit: { perSecond } } } });
    await limitedTo(1 / 86_400);
    for (const id of ['a', 'b', 'evt_2']) await shop.send(id);
    await shop.passDays(7);
    await shop.wait(1);
    const follow = await read();
    await limitedTo(10);
    await follow('redrive');
    await payAgain(shop);
    return 400;
  });

  walk('TopicPaused', 'the topic is resumed', async (shop, read) => {
    await shop.deploy({ on: { paid: mail('receipt') } });
    await shop.oncehook('pause', '--topic', 'receipt', '--reason', 'new mail service');
    await shop.send('evt_2', { customer: 'cus_7' });
    await shop.passDays(7);
    await shop.wait(1);
    const follow = await read();
    await follow('resume');
    await follow('redrive');
    await payAgain(shop, { customer: 'cus_7' });
    expect(shop.api.sent).toEqual(['ledger#evt_2#1', 'ledger#evt_3#1']);
    return 0;
  });

  walk(
    'operator',
    'the event may run after all',
    fixAndRedrive(whileWaiting((shop) => shop.oncehook('events', 'park', 'evt_2', '--reason', 'fraud check'))),
  );
});

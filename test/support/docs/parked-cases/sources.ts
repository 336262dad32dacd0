/** Deliveries that their source cannot read, or has no rule for. */

import { expect } from 'vitest';
import { credit, provider } from '../../history/a-parking-shop.ts';
import { noise } from '../../history/test-system.ts';
import { DEAD_LETTERS } from '../../receiver.ts';
import { group, type Shop } from './case.ts';
import { FAILING, fixAndRedrive, payAgain, sendTo, whileWaiting } from './traffic.ts';

/** Parks a batch whose second entry has its ID in another field, after its first entry was applied. */
async function parkBatch(shop: Shop): Promise<() => Promise<void>> {
  const deploy = (id: readonly string[]) => shop.deploy({ provider: provider({ batch: '$', type: id as never }) });
  await deploy(['$.type']);
  await shop.post(`[${shop.bodyOf('evt_1')},${shop.bodyOf('evt_2', { type: undefined, kind: 'paid' })}]`);
  return () => deploy(['$.type', '$.kind']);
}

const sendBatch = (shop: Shop) =>
  shop.post(`[${shop.bodyOf('evt_3')},${shop.bodyOf('evt_4', { type: undefined, kind: 'paid' })}]`);

export const SOURCES = group('sources and rules', (walk) => {
  walk('MissingId', 'its location is added', async (shop, read) => {
    const refund = (id: string) => shop.send(id, { id: undefined, event_id: id });
    await shop.deploy();
    await refund('evt_2');
    const follow = await read();
    await shop.deploy({ provider: provider({ id: ['$.id', '$.event_id'] }) });
    await follow('redrive');
    await shop.resend('evt_2');
    await refund('evt_3');
    return 200;
  });

  walk('delivery', 'the source learns to read the entry', async (shop, read) => {
    const fix = await parkBatch(shop);
    const follow = await read();
    await fix();
    await follow('redrive');
    await sendBatch(shop);
    return 400;
  });

  walk('ExpiredBatch', 'one entry was applied, and the other was not', async (shop, read) => {
    const fix = await parkBatch(shop);
    await shop.passDays(20);
    await fix();
    for (const _twice of [1, 2]) await shop.oncehook('dlq', 'redrive', '--all', '--process-expired');
    const follow = await read();
    await follow('discard');
    await follow('redrive');
    await sendBatch(shop);
    return 400;
  });

  walk(
    'no-handler',
    'the handler is added',
    fixAndRedrive(sendTo({ on: { voided: credit }, unhandled: 'park' }), { on: { paid: credit, voided: credit } }),
  );

  walk(
    'RemovedKey',
    'the rule was lost by mistake',
    fixAndRedrive((shop) => shop.deploy().then(() => sendTo({ on: { voided: credit } })(shop))),
  );

  walk('RemovedKey', 'another key handles the change', async (shop, read) => {
    const sendBoth = (id: string) => shop.send(`${id}_settled`, { type: 'settled' }).then(() => shop.send(id));
    await shop.deploy();
    await shop.deploy({ on: { settled: credit } });
    await sendBoth('evt_2');
    const follow = await read();
    await shop.deploy({ on: { settled: credit, paid: async () => {} } });
    await follow('discard');
    await sendBoth('evt_3');
    return 200;
  });

  walk('MisspelledKey', 'the key is corrected', fixAndRedrive(sendTo({ on: { Paid: credit } })));

  walk('MissingType', 'the provider resends the event', async (shop, read) => {
    await sendTo({ provider: provider({ type: '$.kind', defaultType: 'event' }) })(shop);
    const follow = await read();
    await shop.deploy();
    await shop.resend('evt_2');
    await follow('discard');
    await payAgain(shop);
    return 200;
  });

  walk('unknown-source', 'the source is restored', fixAndRedrive(whileWaiting((shop) => shop.removeSource('ledger'))));

  walk(
    'TenantMismatch',
    'findTenant is removed again',
    fixAndRedrive(whileWaiting((shop) => shop.deploy({ findTenant: (id) => ({ id, secrets: 'secret' }) }))),
  );

  walk(
    'malformed',
    'the earlier preset is restored',
    fixAndRedrive(whileWaiting((shop) => shop.deploy({ provider: provider({ batch: '$.events' }) }))),
  );

  walk('unreadable', 'a foreign message is discarded', async (shop, read) => {
    await shop.deploy();
    shop.queues.put(DEAD_LETTERS, shop.bodyOf('evt_2'));
    const follow = await read();
    await follow('show');
    await shop.resend('evt_2');
    await follow('discard');
    await payAgain(shop);
    return 200;
  });

  for (const history of [true, false]) {
    walk('body-gone', history ? 'history has the body' : 'the provider resends the event', async (shop, read) => {
      const large = { padding: noise(1_500_000) };
      await shop.deploy({ ...FAILING, history });
      await shop.send('evt_2', large);
      for (const key of shop.stored.keys()) if (!key.includes('-')) shop.stored.delete(key);
      await shop.deploy({ history });
      await shop.wait(1);
      const follow = await read();
      await follow('redrive');
      expect(shop.parked()).toHaveLength(history ? 0 : 1);
      if (!history) await shop.resend('evt_2');
      await shop.send('evt_3', large);
      return 200;
    });
  }
});

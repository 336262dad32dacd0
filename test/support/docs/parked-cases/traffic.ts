/** The handlers, deliveries and ways out that several subjects share. */

import { days } from '../../../../lambda/core/time.ts';
import type { Handler } from '../../../../lambda/oncehook.ts';
import type { Case, Shop } from './case.ts';

export const throwing =
  (error: Error): Handler =>
  () =>
    Promise.reject(error);

/** Sends a new payment, and its provider's retry. */
export async function payAgain(shop: Shop, fields: object = {}): Promise<void> {
  await shop.send('evt_3', fields);
  await shop.resend('evt_3');
}

/** A case whose way out is to deploy the correct source, and to redrive. */
export const fixAndRedrive =
  (park: (shop: Shop) => Promise<unknown>, fixed: Parameters<Shop['deploy']>[0] = {}): Case =>
  async (shop, read) => {
    await park(shop);
    const follow = await read();
    await shop.deploy(fixed);
    await follow('redrive');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  };

/** Deploys a source, sends `evt_2` to it, and waits. */
export const sendTo =
  (definition: Parameters<Shop['deploy']>[0], waitHours = 0) =>
  async (shop: Shop): Promise<void> => {
    await shop.deploy(definition);
    await shop.send('evt_2');
    await shop.wait(waitHours);
  };

export const FAILING = { on: { paid: throwing(new Error('no account for cus_7')) } };

/** Leaves `evt_2` waiting for a retry, changes something, and lets the retry run. */
export const whileWaiting = (change: (shop: Shop) => unknown) => async (shop: Shop) => {
  await sendTo(FAILING)(shop);
  await change(shop);
  await shop.wait(1);
};

/** An API that forgets an idempotency key after a day. Its payouts are taken from the balance. */
export function aBank(shop: Shop) {
  const keys = new Map<string, number>();
  return async (key: string, amount = 100): Promise<void> => {
    if (shop.clock.now() - (keys.get(key) ?? -Infinity) < days(1)) return;
    keys.set(key, shop.clock.now());
    await shop.addByHand(-amount);
  };
}

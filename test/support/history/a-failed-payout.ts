import type { Handler } from '../../../lambda/oncehook.ts';
import { aParkingShop, credit } from './a-parking-shop.ts';

/** The event `e1` is parked as `FailedCall`, because its step has returned a 401. Once applied, it credits 100. */
export async function aFailedPayout(options: Parameters<typeof aParkingShop>[0] = {}) {
  const shop = await aParkingShop(options);
  /** `keys` has the idempotency key of each call. */
  const api = { isRevoked: true, keys: [] as string[] };
  const paid: Handler = async (event, work) => {
    await work.step('payout', async (key) => {
      api.keys.push(key);
      return api.isRevoked ? { data: null, error: { statusCode: 401, message: 'revoked' } } : 'po_1';
    });
    await credit(event, work);
  };
  await shop.deploy({ on: { paid } });
  await shop.send('e1');
  const discard = () => shop.oncehook('dlq', 'discard', '--id', 'e1', '--reason', 'fraud', '--by', 'grace');
  return { ...shop, api, paid, discard };
}

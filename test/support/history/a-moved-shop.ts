import { hours, plus, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../flows/a-receiver.ts';
import { createTestSystem } from './test-system.ts';

export const DATED = { ...SHOP, eventTime: { from: '$.at', unit: 'ms' }, retryHorizonHours: 24 } as const;

/** The source `shop`, an hour after its `parkBefore`. Every offset counts from that time. */
export async function aMovedShop(options: object = {}, isOff = false) {
  const h = await createTestSystem({ isOff });
  const time = plus(h.clock.now(), -hours(1));
  const ran: string[] = [];
  const paid: Handler = async ({ id }) => void ran.push(id);
  const deploy = (offset: number | undefined, more: object = {}): void => {
    const parkBefore = offset === undefined ? undefined : toIso(plus(time, offset));
    h.deploySources(defineSources({ shop: { provider: hmac(DATED), on: { paid }, parkBefore, ...options, ...more } }));
  };
  deploy(0);
  return {
    ...h,
    time,
    ran,
    paid,
    deploy,
    async send(id: string, offset?: number, type = 'paid'): Promise<void> {
      await h.deliver(id, type, { at: offset === undefined ? undefined : time + offset });
      await h.workAll();
    },
    async command(line: string) {
      const result = await h.run(line);
      await h.workAll();
      return result;
    },
    parked: async () => (await h.json('dlq list')).map(({ eventId, reason }) => `${eventId} ${reason}`).toSorted(),
  };
}

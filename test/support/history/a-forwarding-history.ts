import { onTestFinished } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { forward } from '../../../lambda/extensions/forward/forward.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../flows/a-receiver.ts';
import { type Respond, startRoute } from '../route-server.ts';
import { createTestSystem } from './test-system.ts';

/** The receiver, worker and CLI with history, after the first attempt to forward the event `e1` of `shop`. */
export async function aForwardingHistory(respond: Respond) {
  const route = await startRoute(respond);
  onTestFinished(route.close);
  const on = { paid: forward(route.url, { secret: 'app' }) };
  const h = await createTestSystem({ sources: defineSources({ shop: { provider: hmac(SHOP), on } }) });
  await h.deliver('e1');
  await h.workAll();
  return {
    ...h,
    /** Runs the next scheduled attempt. */
    async retry(): Promise<void> {
      h.clock.advance(hours(1));
      await h.workAll();
    },
    show: async (flags = '') => (await h.json(`events show e1 ${flags}`.trim()))[0],
  };
}

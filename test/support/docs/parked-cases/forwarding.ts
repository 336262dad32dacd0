/** Forwarded events that their route has not confirmed. */

import { expect, onTestFinished } from 'vitest';
import { forward } from '../../../../lambda/oncehook.ts';
import { isProbe, startRoute } from '../../route-server.ts';
import { group, type Shop } from './case.ts';
import { payAgain } from './traffic.ts';

/** Deploys a rule that forwards to a route which credits each event once, unless `app.fault` responds in its place. */
async function forwardToApp(shop: Shop) {
  const applied = new Set<string>();
  let hasFailed = false;
  const app: { fault?: 'sign-in' | 'sign-in-after-probe' | 'unwrapped' | 'lost-response' | 'down' | undefined } = {};
  const route = await startRoute(async (response, _count, request) => {
    const mark = (word: string) => response.writeHead(200, { 'oncehook-route': `v1 ${word}` }).end();
    if (app.fault !== undefined && hasFailed) return response.writeHead(502).end();
    if (app.fault !== 'sign-in' && isProbe(request)) return mark('ready');
    if (app.fault?.startsWith('sign-in')) return response.end('<h1>Sign in</h1>');
    const { id, amount } = JSON.parse(request.body.toString());
    if (app.fault === 'unwrapped') return shop.addByHand(amount).then(() => response.end());
    const isNew = !applied.has(id);
    hasFailed = app.fault !== undefined;
    if (isNew && app.fault !== 'down') await shop.addByHand(applied.add(id) && amount);
    return app.fault === undefined ? mark(isNew ? 'applied' : 'already-applied') : response.writeHead(502).end();
  });
  onTestFinished(route.close);
  const source = { on: { paid: forward(route.url, { secret: 'app', exactlyOnce: true }) } };
  await shop.deploy(source);
  return Object.assign(app, { source });
}

export const FORWARDING = group('forwarded events', (walk) => {
  for (const [printed, fault, command] of [
    ['not-sent', 'sign-in', 'redrive'],
    ['unconfirmed Unconfirmed', 'sign-in-after-probe', '--process-unconfirmed'],
    ['possibly-applied PossiblyApplied', 'lost-response', 'redrive'],
  ] as const) {
    walk(printed, `the route recovers from ${fault}`, async (shop, read) => {
      const app = await forwardToApp(shop);
      app.fault = fault;
      await shop.send('evt_2');
      await shop.wait(26);
      const follow = await read();
      app.fault = undefined;
      await follow(command);
      await shop.resend('evt_2');
      await payAgain(shop);
      return 200;
    });
  }

  walk('unconfirmed', 'an unwrapped route has applied it, and the provider resends it', async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'unwrapped';
    await shop.send('evt_2');
    app.fault = undefined;
    await (await read())('discard');
    await shop.resend('evt_2');
    expect(await shop.balance()).toBe(100);
    await (await read('Discarded'))('discard');
    await payAgain(shop);
    return 200;
  });

  walk('possibly-applied', 'a replaced rule has applied it, and the provider resends it', async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'lost-response';
    await shop.send('evt_2');
    await shop.deploy();
    await shop.wait(1);
    await (await read())('discard');
    await shop.resend('evt_2');
    expect(await shop.balance()).toBe(100);
    await (await read('Discarded'))('discard');
    await payAgain(shop);
    return 200;
  });

  for (const isRestored of [true, false]) {
    walk('possibly-applied', `a replaced rule is ${isRestored ? '' : 'not '}restored`, async (shop, read) => {
      const app = await forwardToApp(shop);
      app.fault = isRestored ? 'lost-response' : 'down';
      await shop.send('evt_2');
      await shop.deploy();
      await shop.wait(1);
      const follow = await read();
      app.fault = undefined;
      await (isRestored ? shop.deploy(app.source) : follow('clear'));
      await follow('redrive');
      await shop.deploy();
      await shop.resend('evt_2');
      await payAgain(shop);
      return 200;
    });
  }

  walk('possibly-applied', "the route's record may have expired", async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'down';
    await shop.send('evt_2');
    await shop.wait(26);
    await shop.passDays(35);
    app.fault = undefined;
    await (await read())('redrive');
    const follow = await read();
    await follow('clear');
    await follow('redrive');
    await payAgain(shop);
    return 200;
  });
});

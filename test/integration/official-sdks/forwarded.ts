/** Each SDK whose preset can be re-signed must accept a request that is forwarded a day after its receipt. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { validateRequestWithBody } from 'twilio/lib/webhooks/webhooks.js';
import { signsUrl } from '../../../lambda/authoring/source-conflicts.ts';
import { days, toEpochSeconds } from '../../../lambda/core/time.ts';
import { chooseScheme } from '../../../lambda/extensions/forward/choose-scheme.ts';
import { defineSources, forward, twilio } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';
import { startRoute } from '../../support/route-server.ts';
import type { Delivery, Judge } from './delivery.ts';
import { JUDGES } from './judges.ts';
import { NOW, PUBLIC_URL } from './ours.ts';

const accepts = (judge: Judge, delivery: Delivery): Promise<boolean> =>
  (async () => judge.accepts(delivery))().catch(() => false);

/** Forwards an event a day after its receipt, and returns whether the SDK rejects the original signature by then. */
async function forwardADayLater(judge: Judge): Promise<boolean> {
  const { preset: provider, secret, sdk } = judge;
  const route = await startRoute();
  const on = { '*': forward(route.url, { secret: 'app' }) };
  const sources = defineSources({ judged: { provider, on, ...(signsUrl(provider) && { publicUrl: PUBLIC_URL }) } });
  const type = 'tide.turned';
  const body = Buffer.from(
    `{ "type": "${type}", "event": "${type}", "event_type": "${type}", "text": "h\u00f6her \u{1f30a}" }\n`,
  );
  const original = judge.sign({ id: 'msg_1', timestamp: toEpochSeconds(NOW), body, url: route.url }, 'own');

  mock.timers.setTime(NOW);
  const receiver = await testReceiver({ sources, secrets: { app: secret } });
  await receiver.send('judged', body, { type, headers: original.headers });
  mock.timers.setTime(NOW + days(1));
  await receiver.drain();
  await Promise.all([receiver.close(), route.close()]);

  const [request] = route.requests;
  assert.ok(request, `${sdk}: nothing was forwarded`);
  assert.deepEqual(request.body, body);
  const url = new URL(request.target ?? '', route.url).href;
  assert.ok(await accepts(judge, { ...request, url }), `${sdk} rejects the forwarded request`);
  assert.ok(!(await accepts(judge, { ...request, url, body: body.subarray(0, -1) })), `${sdk} accepts an altered body`);
  return !(await accepts(judge, original));
}

/** Twilio signs the URL with its query, and Event Streams routes expect an array. */
async function forwardTwilioBatch(): Promise<void> {
  const route = await startRoute();
  const on = { '*': forward(`${route.url}?tenant=a b`, { secret: 'app' }) };
  const sources = defineSources({ judged: { provider: twilio(), on, publicUrl: PUBLIC_URL } });
  const entries = ['EZ1', 'EZ2'].map((id) => ({ id, type: 'com.twilio.messaging.message.sent' }));
  const receiver = await testReceiver({ sources, secrets: { app: 'an auth token' } });
  await receiver.send('judged', entries);
  await receiver.drain();
  await Promise.all([receiver.close(), route.close()]);

  const batches = route.requests.map(({ body }) => JSON.parse(body.toString()));
  assert.deepEqual(
    batches,
    entries.map((entry) => [entry]),
  );
  for (const { target = '', headers, body } of route.requests) {
    const url = new URL(target, route.url).href;
    assert.ok(validateRequestWithBody('an auth token', headers['x-twilio-signature'] ?? '', url, body.toString()));
  }
}

/** Needs `Date` to be mocked. Returns a summary, or throws. */
export async function checkForwarding(): Promise<string> {
  const accepting = new Set<string>();
  const expiring = new Set<string>();
  for (const judge of JUDGES.filter(({ preset }) => !('obstacle' in chooseScheme(preset, 'provider')))) {
    if (await forwardADayLater(judge)) expiring.add(judge.sdk);
    accepting.add(judge.sdk);
  }
  await forwardTwilioBatch();
  assert.ok(expiring.has('stripe'), 'the SDKs did not see the day pass');
  return `Forwarding: ${accepting.size} SDKs accept a request a day after its receipt. ${expiring.size} of them reject the original signature by then.`;
}

/**
 * The budget for the probes of `exactlyOnce`, on the test receiver's clock.
 * `node test/tools/bench/probes.ts` prints the row.
 */
import { defineSources, forward, stripe } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { isProbe, startRoute } from '../../support/route-server.ts';
import { printHeading, printRow } from './budget.ts';
import { sized } from './smallest.ts';

const EVENTS = sized(1000);
const MINUTE_MS = 60_000;

const route = await startRoute((response, _count, request) =>
  response.writeHead(200, { 'oncehook-route': isProbe(request) ? 'v1 ready' : 'v1 applied' }).end(),
);
const on = { '*': forward(route.url, { secret: 'app', exactlyOnce: true }) };
const sources = defineSources({ shop: { provider: stripe(), on } });
const receiver = await testReceiver({ sources, secrets: { app: 'whsec_bench' } });
try {
  for (let n = 0; n < EVENTS; n += 1) {
    await receiver.send('shop', { id: `evt_${n}`, type: 'invoice.paid' });
    await receiver.advance(MINUTE_MS / EVENTS);
  }
} finally {
  await Promise.all([receiver.close(), route.close()]);
}

const processed = receiver.outcomes.filter(({ outcome }) => outcome === 'processed').length;
if (processed !== EVENTS) throw new Error(`only ${processed} of ${EVENTS} events were processed`);
printHeading('`exactlyOnce`');
printRow(['probes for 1,000 events in a minute on one instance', '≤ 2', `${route.requests.filter(isProbe).length}`]);

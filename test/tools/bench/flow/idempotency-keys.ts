/** Retries that wait for a rate limit, at an API that forgets its idempotency keys. */
import type { Clock } from '../../../../lambda/core/ports.ts';
import { type DurationMs, hours, milliseconds, seconds } from '../../../../lambda/core/time.ts';
import type { Handler, MessageHandler } from '../../../../lambda/oncehook.ts';
import { T0 } from '../../../support/manual-clock.ts';
import type { Row } from '../budget.ts';
import { type Checkout, hasRateLimit } from './checkout.ts';
import { simulate } from './simulate.ts';
import { accepts, messagesOf } from './topics.ts';

const SERVE = milliseconds(200);

interface Api {
  /** Acts, unless the API still remembers the key. Rejects if the response is lost. */
  call(clock: Clock, key: string): Promise<void>;
  /** The number of keys whose call has acted more than once. */
  actedTwice(): number;
  mostCallsInAMinute(): number;
}

/** @param isLost Whether a call's response is lost. `newKey` numbers the first call with each key, from 1. */
function createApi(keyLifetime: DurationMs, isLost: (atMs: number, newKey: number | undefined) => boolean): Api {
  const actedAtMs = new Map<string, number>();
  const repeated = new Set<string>();
  const calls: number[] = [];
  return {
    async call(clock, key) {
      const atMs = clock.now() - T0;
      const firstAtMs = actedAtMs.get(key);
      calls.push(atMs);
      if (firstAtMs === undefined) actedAtMs.set(key, atMs);
      else if (atMs - firstAtMs >= keyLifetime) repeated.add(key);
      const newKey = firstAtMs === undefined ? actedAtMs.size : undefined;
      await clock.sleep(SERVE);
      if (isLost(atMs, newKey)) throw new Error('504');
    },
    actedTwice: () => repeated.size,
    mostCallsInAMinute: () =>
      Math.max(...calls.map((from) => calls.filter((atMs) => atMs >= from && atMs < from + 60_000).length)),
  };
}

/** The responses are lost early in the burst, while the backlog is longer than a key lasts. */
export async function lostResponses(checkout: Checkout, seed: number): Promise<readonly Row[]> {
  const rateLimit = { perSecond: 0.9 };
  if (!accepts(checkout, { rateLimit })) return [];
  const api = createApi(seconds(360), (_atMs, newKey) => newKey !== undefined && newKey <= 200 && newKey % 10 === 0);
  await simulate(checkout, seed, {
    deliveries: messagesOf('invoice', 600, 5),
    sources: () =>
      checkout.defineSources({ shop: { provider: checkout.standardWebhooks(), on: { '*': async () => {} } } }),
    consumer(clock) {
      const handle: MessageHandler = (_message, work) => work.step('issue', (key) => api.call(clock, key));
      return checkout.onceConsumer({ invoice: { rateLimit, handle } });
    },
  });
  const title = '600 messages at `perSecond: 0.9`, twenty lost responses, six-minute keys';
  return [
    [`${title}: calls that act twice`, '0', String(api.actedTwice())],
    // The rate allows 54, and the bucket holds one more.
    ['most calls in a minute', '≤ 55', String(api.mostCallsInAMinute())],
  ];
}

/** During the outage, the API acts on calls, but every response is lost. */
export async function longOutageBacklog(checkout: Checkout, seed: number): Promise<readonly Row[]> {
  if (!hasRateLimit(checkout)) return [];
  const api = createApi(hours(24), (atMs) => atMs < hours(26));
  const { parked } = await simulate(checkout, seed, {
    deliveries: Array.from({ length: 20 }, (_, n) => ({ id: `evt_${n}`, atMs: 5 * n })),
    sources(clock) {
      const pay: Handler = (_event, work) => work.step('pay', (key) => api.call(clock, key));
      const limits = { rateLimit: { perSecond: 1 / 360 }, retryFor: hours(20) };
      return checkout.defineSources({ shop: { provider: checkout.standardWebhooks(), ...limits, on: { '*': pay } } });
    },
    mayPark: true,
  });
  return [
    ['A 26-hour outage behind a two-hour backlog of 20 events: calls that act twice', '0', String(api.actedTwice())],
    ['parked events', '', String(parked.size)],
  ];
}

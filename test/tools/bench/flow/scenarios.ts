/** Bursts and outages, each with its budget. */
import type { Consumer } from '../../../../lambda/authoring/once-consumer.ts';
import type { Sources } from '../../../../lambda/authoring/source.ts';
import type { Clock, PostRequest, PostResult } from '../../../../lambda/core/ports.ts';
import { milliseconds } from '../../../../lambda/core/time.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { seededRandom } from '../../../support/simulated-time.ts';
import type { Row } from '../budget.ts';
import { type Checkout, hasRateLimit } from './checkout.ts';
import { longOutageBacklog, lostResponses } from './idempotency-keys.ts';
import { type Delivery, SECRET, type Simulation, simulate } from './simulate.ts';
import { messageRequests, resumedBurst, topicBacklog, topicLimit } from './topics.ts';

type Measure = (checkout: Checkout, seed: number) => Promise<readonly Row[]>;
type Route = (clock: Clock, request: Pick<PostRequest, 'timeout'>) => Promise<PostResult>;

const HOUR_MS = 3_600_000;

/** How long the dependency takes to serve a request, and to reject one. */
const [SERVE, REJECT] = [milliseconds(200), milliseconds(20)];

async function respond(clock: Clock, status: number, retryAfter?: string): Promise<PostResult> {
  await clock.sleep(status === 200 ? SERVE : REJECT);
  return { kind: 'answered', status, retryAfter };
}

const healthy: Route = (clock) => respond(clock, 200);

/** A dependency that accepts 20 requests in each second of the clock. */
function createQuota(): { readonly call: (clock: Clock) => Promise<PostResult>; readonly calls: () => number } {
  let [second, used, calls] = [0, 0, 0];
  return {
    calls: () => calls,
    call(clock) {
      const now = Math.floor(clock.now() / 1000);
      [second, used, calls] = [now, now === second ? used + 1 : 1, calls + 1];
      return used <= 20 ? respond(clock, 200) : respond(clock, 429, '1');
    },
  };
}

let instances = 0;

/** A source that forwards to `route`. A route's state is kept by URL, so each function instance gets its own URL. */
const forwardTo =
  (checkout: Checkout, route: Route, rateLimit?: object) =>
  (clock: Clock): Sources => {
    const handle = checkout.createForwardHandler(
      { post: (request) => route(clock, request), secret: async () => SECRET, wallClock: clock },
      `https://app.example.com/${++instances}`,
      checkout.readForwardOptions({ secret: 'app' }),
    );
    const shop = { provider: checkout.standardWebhooks(), on: { '*': handle }, ...limitIn(checkout, rateLimit) };
    return checkout.defineSources({ shop });
  };

/** Two queued sources. The handler of `shop` takes `handlerMs`, and that of `other` takes no time. */
const handleIn =
  (checkout: Checkout, handlerMs: number, rateLimit: object) =>
  (clock: Clock): Sources => {
    const queued = { provider: checkout.standardWebhooks(), process: 'queued' } as const;
    return checkout.defineSources({
      shop: { ...queued, on: { '*': () => clock.sleep(milliseconds(handlerMs)) }, ...limitIn(checkout, rateLimit) },
      other: { ...queued, on: { '*': async () => {} } },
    });
  };

const limitIn = (checkout: Checkout, rateLimit: object | undefined): object =>
  rateLimit !== undefined && hasRateLimit(checkout) ? { rateLimit } : {};

const key = (event: { readonly body: { readonly data: { readonly tenant: string } } }) => event.body.data.tenant;

const evenly = (count: number, everyMs: number): readonly Delivery[] =>
  Array.from({ length: count }, (_, n) => ({ id: `evt_${n}`, atMs: n * everyMs }));

/** 500 events a second. */
const burstOf = (count: number): readonly Delivery[] => evenly(count, 2);

const lastEvent = ({ processedAtMs }: Simulation, afterMs = 0): string =>
  `${((Math.max(...processedAtMs.values()) - afterMs) / 60_000).toFixed(1)} min`;

const whole = (count: number): string => count.toLocaleString('en');

const burst: Measure = async (checkout, seed) => {
  const route = createQuota();
  const sources = forwardTo(checkout, route.call, { perSecond: 18 });
  const run = await simulate(checkout, seed, { deliveries: burstOf(10_000), sources });
  return [
    ['10,000 events to a route that takes 20 a second, `perSecond: 18`: requests', '≤ 10,200', whole(route.calls())],
    ['last event', '≤ 10 min', lastEvent(run)],
    ['DynamoDB / SQS requests per event', '', perEvent(run)],
  ];
};

const perEvent = ({ dynamodbRequests, sqsRequests, processedAtMs }: Simulation): string =>
  [dynamodbRequests, sqsRequests].map((count) => (count / processedAtMs.size).toFixed(1)).join(' / ');

const tenants: Measure = async (checkout, seed) => {
  const others = evenly(100, 200).map(({ id, atMs }) => ({ id: `other_${id}`, tenant: id, atMs: atMs + 1 }));
  const { processedAtMs } = await simulate(checkout, seed, {
    deliveries: [...burstOf(10_000), ...others].toSorted((a, b) => a.atMs - b.atMs),
    sources: forwardTo(checkout, healthy, { perSecond: 18, key }),
    workers: 5,
  });
  const longestMs = Math.max(...others.map(({ id, atMs }) => (processedAtMs.get(id) ?? Number.NaN) - atMs));
  const measure = "100 tenants behind one tenant's 10,000 events, `key`, five workers: longest wait";
  return [[measure, '≤ 10 s', `${(longestMs / 1000).toFixed(1)} s`]];
};

const secondSource: Measure = async (checkout, seed) => {
  const random = seededRandom(seed);
  const busy = burstOf(4000).map((delivery) => ({ ...delivery, tenant: `shop_${Math.floor(random() * 200)}` }));
  const other = { id: 'other', source: 'other', atMs: 12_000 } as const;
  const sources = handleIn(checkout, 1000, { perSecond: 2, key });
  const { processedAtMs } = await simulate(checkout, seed, { deliveries: [...busy, other], sources });
  const waitMs = (processedAtMs.get(other.id) ?? Number.NaN) - other.atMs;
  const measure = "A second source behind 200 tenants' 4,000 events, `key`, a one-second handler: wait";
  return [[measure, '≤ 2 s', `${(waitMs / 1000).toFixed(1)} s`]];
};

const waves: Measure = async (checkout, seed) => {
  const sources = handleIn(checkout, 200, { perSecond: 2 });
  // A hop then takes the 40 ms that the manual assumes.
  const paused = { pausedUntilMs: 10_000, overheadMs: 30 };
  const run = await simulate(checkout, seed, { deliveries: burstOf(3000), sources, ...paused });
  const measure = '3,000 events after a pause, `perSecond: 2`: invocations in the busiest second after the first hop';
  return [
    [measure, '≤ 40', whole(run.peakReturns)],
    ['DynamoDB / SQS requests per event', '', perEvent(run)],
  ];
};

const lateMessages: Measure = async (checkout, seed) => {
  const [count, perSecond] = [300, 0.2];
  const sources = handleIn(checkout, 200, { perSecond });
  const run = await simulate(checkout, seed, { deliveries: burstOf(count), sources, maxLateMs: 3000 });
  const times = [...run.processedAtMs.values()];
  const share = ((count - 1) * 1000) / (Math.max(...times) - Math.min(...times)) / perSecond;
  return [['300 events, `perSecond: 0.2`, messages up to 3 s late: share of the limit', '≥ 0.95', share.toFixed(2)]];
};

const outageOf =
  (hours: number): Measure =>
  async (checkout, seed) => {
    const [count, outageMs] = [360, hours * HOUR_MS];
    let failedCalls = 0;
    const sources = forwardTo(checkout, (clock) => {
      if (clock.now() >= T0 + outageMs) return respond(clock, 200);
      failedCalls += 1;
      return respond(clock, 503);
    });
    const run = await simulate(checkout, seed, { deliveries: evenly(count, outageMs / count), sources });
    const inFlight = `${((100 * run.peakInFlight) / count).toFixed(1)}%`;
    return [
      [`360 events in a ${hours}-hour outage: last event after recovery`, '≤ 10 min', lastEvent(run, outageMs)],
      ['calls to the dead route', hours === 6 ? '≤ 4,600' : '≤ 2,450', whole(failedCalls)],
      ['most messages in flight ÷ backlog', hours === 6 ? '≤ 5%' : '', inFlight],
      ['DynamoDB / SQS requests per event', '', perEvent(run)],
    ];
  };

const messageOutage: Measure = async (checkout, seed) => {
  const count = 360;
  let failedCalls = 0;
  const consumer = (clock: Clock): Consumer => {
    const handle = async (): Promise<void> => {
      const isDown = clock.now() < T0 + HOUR_MS;
      await clock.sleep(isDown ? REJECT : SERVE);
      if (!isDown) return;
      failedCalls += 1;
      throw new Error('503');
    };
    return checkout.onceConsumer(handle, { retryFor: checkout.hours(20) });
  };
  const sources = forwardTo(checkout, healthy);
  const run = await simulate(checkout, seed, { deliveries: evenly(count, HOUR_MS / count), sources, consumer });
  return [
    ['360 messages in a 1-hour outage: last message after recovery', '≤ 10 min', lastEvent(run, HOUR_MS)],
    ['calls to the dead API', '≤ 2,800', whole(failedCalls)],
    ['DynamoDB / SQS requests per message', '', perEvent(run)],
  ];
};

const retryLater: Measure = async (checkout, seed) => {
  const api = createQuota();
  const sources = (clock: Clock): Sources => {
    const handle = async (): Promise<void> => {
      const response = await api.call(clock);
      if (response.kind === 'answered' && response.status === 429) throw new checkout.RetryLater(1, '429');
    };
    return checkout.defineSources({ shop: { provider: checkout.standardWebhooks(), on: { '*': handle } } });
  };
  const run = await simulate(checkout, seed, { deliveries: burstOf(2000), sources });
  return [
    ['2,000 events that throw `RetryLater(1)` at an API that takes 20 a second: last event', '≤ 4 min', lastEvent(run)],
    ['calls to the API', '', whole(api.calls())],
  ];
};

const hangingRoute: Measure = async (checkout, seed) => {
  let [held, mostHeld, heldMs] = [0, 0, 0];
  const sources = forwardTo(checkout, async (clock, { timeout }) => {
    if (clock.now() >= T0 + HOUR_MS) return respond(clock, 200);
    [held, mostHeld, heldMs] = [held + 1, Math.max(mostHeld, held + 1), heldMs + timeout];
    await clock.sleep(timeout);
    held -= 1;
    return { kind: 'no-answer', reason: 'TIMEOUT' };
  });
  // This is the worst case, because each instance must find out by itself that the route hangs.
  await simulate(checkout, seed, { deliveries: evenly(360, 10_000), sources, warmInstances: 50 });
  return [
    // The peak depends on the seed, from 20 to 22 for seeds 1 to 4, so the mean has the tighter budget.
    ['A route hangs for an hour, one event every ten seconds: most workers held', '≤ 25', whole(mostHeld)],
    ['mean workers held', '≤ 11', (heldMs / HOUR_MS).toFixed(1)],
  ];
};

const requests: Measure = async (checkout, seed) => {
  const [first, duplicate] = [0, 60_000].map((atMs) => ({ id: 'evt_0', atMs })) as [Delivery, Delivery];
  const count = async (deliveries: readonly Delivery[], hasHistory: boolean, rateLimit?: object): Promise<number> => {
    const sources = forwardTo(checkout, healthy, rateLimit);
    return (await simulate(checkout, seed, { deliveries, sources, hasHistory })).dynamodbRequests;
  };
  const both = async (hasHistory: boolean): Promise<string> => {
    const once = await count([first], hasHistory);
    return `${once} / ${(await count([first, duplicate], hasHistory)) - once}`;
  };
  const admitted = await count([first], false, { perSecond: 1 });
  const waited = (await count(evenly(2, 100), false, { perSecond: 1 })) - admitted;
  const handled = async (hasEffects: boolean): Promise<number> => {
    const shop = { provider: checkout.standardWebhooks(), on: { '*': async () => {} } };
    const sources = (): Sources => checkout.defineSources({ shop });
    return (await simulate(checkout, seed, { deliveries: [first, duplicate], sources, hasHistory: true, hasEffects }))
      .dynamodbRequests;
  };
  const forEffects = (await handled(true)) - (await handled(false));
  return [
    ['DynamoDB requests for a forwarded event, new / duplicate', '2 / 1', await both(false)],
    // The duplicate's fourth request adds it to the event's timeline.
    ['with history', '≤ 5 / ≤ 4', await both(true)],
    ['with `rateLimit`, admitted at once / after one wait', '≤ 3 / ≤ 5', `${admitted} / ${waited}`],
    ["added by `effects` for a handler's event and its duplicate", '≤ 1', String(forEffects)],
  ];
};

export const SCENARIOS: Readonly<Record<string, Measure>> = {
  requests,
  'message-requests': messageRequests,
  burst,
  tenants,
  'second-source': secondSource,
  waves,
  'late-messages': lateMessages,
  'short-outage': outageOf(1),
  'long-outage': outageOf(6),
  'message-outage': messageOutage,
  'topic-limit': topicLimit,
  'topic-backlog': topicBacklog,
  'resumed-burst': resumedBurst,
  'lost-responses': lostResponses,
  'outage-backlog': longOutageBacklog,
  'retry-later': retryLater,
  'hanging-route': hangingRoute,
};

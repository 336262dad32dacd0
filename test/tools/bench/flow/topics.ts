/** A burst of messages to an API with a quota, and what a message costs without a limit. */
import type { Consumer } from '../../../../lambda/authoring/once-consumer.ts';
import type { Sources } from '../../../../lambda/authoring/source.ts';
import type { Clock } from '../../../../lambda/core/ports.ts';
import { milliseconds } from '../../../../lambda/core/time.ts';
import type { Row } from '../budget.ts';
import type { Checkout } from './checkout.ts';
import { type Delivery, type Scenario, type Simulation, simulate } from './simulate.ts';

/** The calls that the API allows in a second, which is also its burst. */
const QUOTA = 5;

/** The manual advises staying 10% below a quota. */
const LIMITED = { rateLimit: { perSecond: 4.5 } };

/** 200 messages a second. */
const ARRIVAL_MS = 5;

/** How many messages of another topic are spread over the time that the quota needs for the burst. */
const OTHERS = 400;

/** How long the API takes to serve a call, and to refuse one. */
const [SERVE, REFUSE] = [milliseconds(200), milliseconds(20)];

const nothing = async (): Promise<void> => {};

/** An API whose quota is a token bucket. It shares no code with the product's. */
function createApi(): { readonly call: (clock: Clock) => Promise<boolean>; readonly refusals: () => number } {
  let [tokens, countedAt, refusals] = [QUOTA, 0, 0];
  return {
    refusals: () => refusals,
    async call(clock) {
      tokens = Math.min(QUOTA, tokens + ((clock.now() - countedAt) * QUOTA) / 1000);
      countedAt = clock.now();
      const isServed = tokens >= 1;
      if (isServed) tokens -= 1;
      else refusals += 1;
      await clock.sleep(isServed ? SERVE : REFUSE);
      return isServed;
    },
  };
}

/** Whether the checkout accepts a topic with these options. */
export function accepts(checkout: Checkout, options: object): boolean {
  try {
    checkout.onceConsumer({ crm: { ...options, handle: nothing } } as never);
    return true;
  } catch (error) {
    if (String(error).includes('crm')) return false;
    throw error;
  }
}

/** Runs a consumer whose topic `crm` has `options`, if any, and whose topic `other` does nothing. */
function consume(
  checkout: Checkout,
  seed: number,
  deliveries: readonly Delivery[],
  options: object | undefined,
  call: (clock: Clock) => Promise<void> = nothing,
  settings: Pick<Scenario, 'warmInstances' | 'topicsPausedUntilMs'> = {},
): Promise<Simulation> {
  const sources = (): Sources =>
    checkout.defineSources({ shop: { provider: checkout.standardWebhooks(), on: { '*': nothing } } });
  const consumer = (clock: Clock): Consumer => {
    const handle = (): Promise<void> => call(clock);
    return checkout.onceConsumer({
      crm: options === undefined ? handle : { ...options, handle },
      other: nothing,
    } as never);
  };
  return simulate(checkout, seed, { deliveries, sources, consumer, warmInstances: 50, ...settings });
}

export const messagesOf = (topic: string, count: number, everyMs: number): readonly Delivery[] =>
  Array.from({ length: count }, (_, n) => ({ id: `shop#${topic}_${n}#1`, topic, atMs: n * everyMs }));

type BurstResult = Readonly<Record<'refusals' | 'done' | 'otherWait' | 'requests', string>>;

const UNSUPPORTED: BurstResult = { refusals: '–', done: '–', otherWait: '–', requests: '–' };

/** With or without a limit, the consumer turns a refusal into `RetryLater(1)`. */
async function burst(checkout: Checkout, seed: number, count: number, options?: object): Promise<BurstResult> {
  if (options !== undefined && !accepts(checkout, options)) return UNSUPPORTED;
  const api = createApi();
  const calls = messagesOf('crm', count, ARRIVAL_MS);
  const others = messagesOf('other', OTHERS, (1000 * count) / QUOTA / OTHERS);
  const deliveries = [...calls, ...others].toSorted((a, b) => a.atMs - b.atMs);
  const { processedAtMs, dynamodbRequests } = await consume(checkout, seed, deliveries, options, async (clock) => {
    if (!(await api.call(clock))) throw new checkout.RetryLater(1, '429');
  });
  const doneAtMs = ({ id }: Delivery): number => processedAtMs.get(id) ?? Number.NaN;
  return {
    refusals: api.refusals().toLocaleString('en'),
    done: `${Math.ceil(Math.max(...calls.map(doneAtMs)) / 1000).toLocaleString('en')} s`,
    otherWait: `${Math.max(...others.map((other) => doneAtMs(other) - other.atMs)).toLocaleString('en')} ms`,
    // A message of the other topic takes two requests.
    requests: ((dynamodbRequests - 2 * OTHERS) / count).toFixed(1),
  };
}

const rowsOf = (title: string, result: BurstResult, budget: Partial<BurstResult> = {}): readonly Row[] => [
  [`${title}: refusals`, budget.refusals ?? '', result.refusals],
  ['last message', budget.done ?? '', result.done],
  ['longest wait of another topic', budget.otherWait ?? '', result.otherWait],
  ['DynamoDB requests per message', '', result.requests],
];

const UNDER_A_SECOND = '≤ 999 ms';

export const topicLimit = async (checkout: Checkout, seed: number): Promise<readonly Row[]> => [
  ...rowsOf(
    '2,000 messages to an API that takes 5 calls a second, `perSecond: 4.5`',
    await burst(checkout, seed, 2000, LIMITED),
    { refusals: '≤ 20', done: '≤ 490 s', otherWait: UNDER_A_SECOND },
  ),
  ...rowsOf('the same with only `RetryLater`', await burst(checkout, seed, 2000)),
];

export const topicBacklog = async (checkout: Checkout, seed: number): Promise<readonly Row[]> =>
  rowsOf(
    '20,000 messages to an API that takes 5 calls a second, `perSecond: 4.5`',
    await burst(checkout, seed, 20_000, LIMITED),
    { otherWait: UNDER_A_SECOND },
  );

/** The messages arrive together during a pause, and the consumer turns a refusal into `RetryLater(1)`. */
export async function resumedBurst(checkout: Checkout, seed: number): Promise<readonly Row[]> {
  const topicsPausedUntilMs = 20 * 60_000;
  const api = createApi();
  const callsBySecond = new Map<number, number>();
  async function call(clock: Clock): Promise<void> {
    const second = Math.floor(clock.now() / 1000);
    callsBySecond.set(second, (callsBySecond.get(second) ?? 0) + 1);
    if (!(await api.call(clock))) throw new checkout.RetryLater(1, '429');
  }
  const messages = messagesOf('crm', 1000, ARRIVAL_MS);
  const { processedAtMs } = await consume(checkout, seed, messages, undefined, call, { topicsPausedUntilMs });
  const doneSeconds = Math.ceil((Math.max(...processedAtMs.values()) - topicsPausedUntilMs) / 1000);
  return [
    [
      '1,000 messages after a pause of 20 minutes: most calls in a second',
      '≤ 30',
      `${Math.max(...callsBySecond.values())}`,
    ],
    ['refusals', '≤ 1,000', api.refusals().toLocaleString('en')],
    ['last message, after the pause', '', `${doneSeconds} s`],
  ];
}

export async function messageRequests(checkout: Checkout, seed: number): Promise<readonly Row[]> {
  const count = async (options?: object, messages = 1): Promise<number> => {
    if (options !== undefined && !accepts(checkout, options)) return Number.NaN;
    const { dynamodbRequests, pauseReads } = await consume(checkout, seed, messagesOf('crm', messages, 100), options);
    return dynamodbRequests - pauseReads;
  };
  // One instance handles 600 messages in a minute, so the reads depend only on how long it caches them.
  const minute = await consume(checkout, seed, messagesOf('crm', 600, 100), undefined, nothing, { warmInstances: 1 });
  const slow = { rateLimit: { perSecond: 1 } };
  const admitted = await count(slow);
  return [
    [
      'DynamoDB requests for a message, plain / with `serialize`',
      '2 / 3',
      `${await count()} / ${await count({ serialize: () => 'key' })}`,
    ],
    [
      'with `rateLimit`, admitted at once / after one wait',
      '≤ 3 / ≤ 8',
      `${admitted} / ${(await count(slow, 2)) - admitted}`,
    ],
    ['in addition, reads of the paused topics by one instance in a minute', '≤ 4', String(minute.pauseReads)],
  ];
}

/**
 * Runs the real receive, work and consume functions on a simulated clock. It stands in for API Gateway, Lambda's SQS
 * poller, SQS and DynamoDB, so its results depend on the seed and not on the machine.
 */
import { createHmac } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ChangeMessageVisibilityRequest, SendMessageBatchRequest, SendMessageRequest } from '@aws-sdk/client-sqs';
import { buildPause, PAUSES_KEY } from '../../../../lambda/adapters/dynamodb/pause-record.ts';
import { textAttributes } from '../../../../lambda/adapters/sqs/send-batch.ts';
import type { Consumer } from '../../../../lambda/authoring/once-consumer.ts';
import type { Sources } from '../../../../lambda/authoring/source.ts';
import { MAX_RECEIVES } from '../../../../lambda/contract.ts';
import type { EventOutcome } from '../../../../lambda/core/outcome.ts';
import type { Clock, Invocation } from '../../../../lambda/core/ports.ts';
import { type EpochMs, epochMs, milliseconds, plus, toIso } from '../../../../lambda/core/time.ts';
import type { ConsumeParts, ReceiveParts } from '../../../../lambda/function-parts.ts';
import { createStore, type Store } from '../../../../packages/local/services/dynamodb/embedded/store.ts';
import { toApiEvent } from '../../../support/api-event.ts';
import { CONFIG } from '../../../support/config.ts';
import { HISTORY_CONFIG, HISTORY_TABLE } from '../../../support/history-table.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { createMemoryBodies } from '../../../support/memory-bodies.ts';
import { withConflicts } from '../../../support/memory-dynamodb/conflicts.ts';
import { createSimulatedTime, seededRandom } from '../../../support/simulated-time.ts';
import { tables } from '../tables.ts';
import type { Checkout } from './checkout.ts';
import { createFairQueue, type Message, toRecord } from './queue.ts';

export const SECRET = Buffer.alloc(24, 'bench').toString('base64');

/** The duration of each request to SQS, and to a DynamoDB without conflicts. */
const REQUEST = milliseconds(10);

/** The construct's defaults. */
const SETTINGS = { ...CONFIG, retryAfterSeconds: 60 };
const [WORKERS, RECEIVE_TIMEOUT_MS] = [50, 10_000];
const EVENTS = { url: SETTINGS.eventsQueueUrl, timeoutMs: 120_000, maxReceives: MAX_RECEIVES.events };
const OUTBOX = { url: SETTINGS.outboxQueueUrl, timeoutMs: 30_000, maxReceives: MAX_RECEIVES.consumer };

export interface Delivery {
  readonly id: string;
  /** Counted from the start of the simulation. */
  readonly atMs: number;
  readonly tenant?: string;
  /** @default 'shop' */
  readonly source?: 'shop' | 'other';
  /** Of a message. @default 'receipt.requested' */
  readonly topic?: string;
}

export interface Scenario {
  /** In order of arrival. */
  readonly deliveries: readonly Delivery[];
  /** Called once for each function instance, because instances share no memory. */
  readonly sources: (clock: Clock) => Sources;
  /** If set, each delivery is instead a message of the outbox queue, and the workers run this consumer. */
  readonly consumer?: (clock: Clock) => Consumer;
  readonly workers?: number;
  /** Each message goes to a random idle instance, and another one starts when all are busy. @default 5 */
  readonly warmInstances?: number;
  /** The worker receives nothing before this time, counted from the start. */
  readonly pausedUntilMs?: number;
  /** Every topic is paused from the start until this time. */
  readonly topicsPausedUntilMs?: number;
  /** Each message becomes visible a random time after it is due, up to this long. @default 0 */
  readonly maxLateMs?: number;
  /** The time that an invocation takes in addition to its requests. @default 10 */
  readonly overheadMs?: number;
  readonly hasHistory?: boolean;
  /** Needs `hasHistory`. */
  readonly hasEffects?: boolean;
  /** If set, DynamoDB is the model of conflicts, in which a transaction holds its items for this long. */
  readonly holdMs?: number;
  /** Whether an event may end in the dead-letter queue. */
  readonly mayPark?: boolean;
}

export interface Simulation {
  /** When each event was processed, counted from the start. */
  readonly processedAtMs: ReadonlyMap<string, number>;
  /** The IDs of the parked events. */
  readonly parked: ReadonlySet<string>;
  readonly responses: readonly { readonly status: number; readonly tookMs: number }[];
  /** The tables at the end. */
  readonly store: Store;
  readonly dynamodbRequests: number;
  /** How many of those requests were transactions, including cancelled ones. */
  readonly transactions: number;
  /** How many of those requests read the paused topics, which each instance of the consumer caches. */
  readonly pauseReads: number;
  readonly sqsRequests: number;
  readonly peakInFlight: number;
  /** The most invocations in one second, without those for the first message of an event. */
  readonly peakReturns: number;
}

/** @throws If an event is lost, processed twice, or parked without `mayPark`. */
export async function simulate(checkout: Checkout, seed: number, scenario: Scenario): Promise<Simulation> {
  const { deliveries, workers = WORKERS, warmInstances = 5, pausedUntilMs, maxLateMs = 0, overheadMs = 10 } = scenario;
  const { consumer, holdMs } = scenario;
  const { url, timeoutMs, maxReceives } = consumer === undefined ? EVENTS : OUTBOX;
  const time = createSimulatedTime(T0);
  // The model of conflicts sleeps for fractions of a millisecond, which the functions' clock never shows.
  const clock = { ...time, now: () => epochMs(Math.floor(time.now())) };
  const [random, pick, late] = [seededRandom(seed), seededRandom(seed + 1), seededRandom(seed + 2)];
  const store = createStore({ now: clock.now });
  for (const table of [...tables, HISTORY_TABLE]) store.run('CreateTable', table);
  const model =
    holdMs === undefined ? undefined : withConflicts(store, { clock, random: seededRandom(seed + 3), holdMs });
  const queue = createFairQueue(clock, () => Math.floor(late() * maxLateMs));
  const returnsBySecond = new Map<number, number>();
  const hiddenUntilMs = new Map<string, number>();
  const processedAtMs = new Map<string, number>();
  const parked = new Set<string>();
  const problems: string[] = [];
  const responses: Simulation['responses'][number][] = [];
  let [dynamodbRequests, transactions, pauseReads, sqsRequests, tokens, accepted] = [0, 0, 0, 0, 0, 0];
  let wake = (): void => {};

  function serveSqs(input: SendMessageRequest & SendMessageBatchRequest & ChangeMessageVisibilityRequest): object {
    const { QueueUrl, ReceiptHandle, VisibilityTimeout = 0, Entries } = input;
    sqsRequests += 1;
    if (scenario.mayPark === true && QueueUrl === SETTINGS.eventsDlqUrl) return { Successful: Entries };
    if (QueueUrl !== url) problems.push(`a message was sent to ${QueueUrl}`);
    else if (ReceiptHandle !== undefined) hiddenUntilMs.set(ReceiptHandle, clock.now() + VisibilityTimeout * 1000);
    else for (const entry of Entries ?? [input]) queue.send(entry);
    wake();
    return { Successful: Entries };
  }

  function sendToDynamoDb(command: { readonly input: object }): Promise<object> {
    const action = command.constructor.name.replace(/Command$/, '');
    dynamodbRequests += 1;
    if (action === 'TransactWriteItems') transactions += 1;
    if ('Key' in command.input && isDeepStrictEqual(command.input.Key, PAUSES_KEY)) pauseReads += 1;
    return model?.send(command as never) ?? clock.sleep(REQUEST).then(() => store.run(action, command.input));
  }

  function record(id: string, { kind }: EventOutcome): void {
    if (kind === 'parked') parked.add(id);
    if (kind !== 'processed') return;
    if (processedAtMs.has(id)) problems.push(`${id} was processed twice`);
    processedAtMs.set(id, clock.now() - T0);
  }

  const { objects } = createMemoryBodies();
  const createParts = (): ReceiveParts => ({
    sources: scenario.sources(clock),
    clock,
    chance: { token: () => `token-${++tokens}`, random },
    telemetry: {
      eventEnded: ({ eventId }, outcome) => record(eventId, outcome),
      deliveryRejected: () => void problems.push('a delivery was rejected'),
      attemptMeasured() {},
      warn() {},
    },
    dynamodb: { send: sendToDynamoDb },
    sqs: { send: ({ input }: { readonly input: never }) => clock.sleep(REQUEST).then(() => serveSqs(input)) } as never,
    secretsManager: { send: async () => ({ SecretString: JSON.stringify({ shop: [SECRET], other: [SECRET] }) }) },
    bodies: objects,
    history:
      scenario.hasHistory === true
        ? { ...HISTORY_CONFIG, effects: scenario.hasEffects, objects, withTimeout: (work) => work }
        : undefined,
    exchange: () => Promise.reject(new Error('the provider has no documents')),
  });
  const invocation = (ms: number): Invocation => ({
    endsAt: plus(clock.now(), ms),
    signal: new AbortController().signal,
  });
  const receive = checkout.createReceiveFunction(SETTINGS, createParts());
  function startInstance(): ReturnType<Checkout['createWorkFunction']> {
    const parts = createParts();
    if (consumer === undefined) return checkout.createWorkFunction(SETTINGS, parts);
    const telemetry: ConsumeParts['telemetry'] = {
      ...parts.telemetry,
      messageEnded: ({ id }, outcome) => record(id, outcome),
    };
    return checkout.createConsumeFunction(SETTINGS, { ...parts, telemetry, consumer: consumer(clock) });
  }
  const idle = Array.from({ length: warmInstances }, startInstance);
  let busy = 0;

  async function deliver(delivery: Delivery): Promise<void> {
    const sentAt = clock.now();
    const { statusCode } = await receive(sign(delivery, sentAt), invocation(RECEIVE_TIMEOUT_MS));
    responses.push({ status: statusCode, tookMs: clock.now() - sentAt });
  }

  async function deliverAll(): Promise<void> {
    for (const delivery of deliveries) {
      if (T0 + delivery.atMs > clock.now()) await clock.sleep(milliseconds(T0 + delivery.atMs - clock.now()));
      const sent =
        consumer === undefined
          ? deliver(delivery)
          : Promise.resolve(queue.send(toOutboxMessage(delivery, clock.now())));
      void sent.then(() => {
        accepted += 1;
        wake();
      });
    }
  }

  async function invoke(message: Message): Promise<void> {
    busy += 1;
    const [work = startInstance()] = idle.splice(Math.floor(pick() * idle.length), 1);
    hiddenUntilMs.set(message.id, clock.now() + 6 * timeoutMs);
    const second = Math.floor(clock.now() / 1000);
    if (message.receives > 1 || message.request.MessageBody?.includes('"lineage"'))
      returnsBySecond.set(second, (returnsBySecond.get(second) ?? 0) + 1);
    await clock.sleep(milliseconds(overheadMs));
    const { batchItemFailures } = await work({ Records: [toRecord(message)] }, invocation(timeoutMs));
    const isKept = batchItemFailures.length > 0;
    sqsRequests += isKept ? 1 : 2;
    if (isKept && message.receives < maxReceives) queue.hide(message, hiddenUntilMs.get(message.id) ?? 0);
    else queue.delete(message);
    hiddenUntilMs.delete(message.id);
    idle.push(work);
    busy -= 1;
    wake();
  }

  async function poll(): Promise<void> {
    const timers = new Set<number>();
    if (pausedUntilMs !== undefined) await clock.sleep(milliseconds(pausedUntilMs));
    while (accepted < deliveries.length || queue.size() > 0) {
      const message = busy < workers ? queue.receive() : undefined;
      if (message !== undefined) {
        void invoke(message);
        continue;
      }
      const dueAtMs = queue.nextVisibleAtMs() ?? 0;
      if (dueAtMs > clock.now() && !timers.has(dueAtMs)) {
        timers.add(dueAtMs);
        void clock.sleep(milliseconds(dueAtMs - clock.now())).then(() => wake());
      }
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }

  async function pauseTopics(forMs = 0): Promise<void> {
    if (forMs === 0) return;
    store.run('UpdateItem', buildPause(SETTINGS.inboxTable, '*', { by: 'ada', reason: 'outage', at: toIso(T0) }));
    await clock.sleep(milliseconds(forMs));
    store.run('UpdateItem', buildPause(SETTINGS.inboxTable, '*', clock.now()));
  }

  await clock.run(Promise.all([pauseTopics(scenario.topicsPausedUntilMs), deliverAll(), poll()]));
  const lost = deliveries.find(({ id }) => !processedAtMs.has(id) && !parked.has(id));
  const [problem = lost && `${lost.id} was not processed`] = problems;
  if (problem !== undefined) throw new Error(problem);
  const peakReturns = Math.max(0, ...returnsBySecond.values());
  const requests = { dynamodbRequests, transactions, pauseReads, sqsRequests };
  return { processedAtMs, parked, responses, store, ...requests, peakInFlight: queue.peakInFlight(), peakReturns };
}

const toOutboxMessage = ({ id, topic = 'receipt.requested' }: Delivery, now: EpochMs): Message['request'] => ({
  MessageBody: '{}',
  MessageAttributes: textAttributes({ id, topic, createdAt: toIso(now) }),
});

/** Builds a Standard Webhooks delivery. */
function sign({ id, tenant = 'only', source = 'shop' }: Delivery, nowMs: number): object {
  const body = JSON.stringify({ type: 'order.paid', data: { tenant } });
  const timestamp = String(Math.floor(nowMs / 1000));
  const hmac = createHmac('sha256', Buffer.from(SECRET, 'base64')).update(`${id}.${timestamp}.${body}`);
  const signature = `v1,${hmac.digest('base64')}`;
  const headers = { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signature };
  return toApiEvent(source, { body, headers: { 'content-type': 'application/json', ...headers } });
}

import { randomUUID } from 'node:crypto';
import { requireSignable } from '../../../cli/send/signable-source.ts';
import { MAX_RECEIVES } from '../../../lambda/contract.ts';
import type { Clock, ConsumerTelemetry, Telemetry } from '../../../lambda/core/ports.ts';
import { plus, seconds, toEpochSeconds } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import { createSendDeps } from '../../../lambda/entry/outbox-functions.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import type { Consumer, Sources } from '../../../lambda/oncehook.ts';
import { sweep } from '../../../lambda/outbox/sweep.ts';
import { toApiEvent } from '../api-event.ts';
import { CONFIG } from '../config.ts';
import { createMemoryStage } from '../dynamodb-stage.ts';
import { createManualClock } from '../manual-clock.ts';
import { createMemoryBodies } from '../memory-bodies.ts';
import { messagesIn, NO_MESSAGES, receive, remove, type SqsWorld, setTime } from '../memory-sqs/queues.ts';
import { toAttributes, toRecord } from '../memory-sqs/records.ts';
import { createSqs } from '../memory-sqs/requests.ts';
import { mustAwaitRequests, trackRequest } from '../pending-requests.ts';

/** Lets a test stop invocations. */
export interface Interference {
  /** Runs one invocation. Resolves with `undefined` as soon as it is killed or frozen. */
  invoke<T>(run: () => Promise<T>): Promise<T | undefined>;
  /** Wraps each DynamoDB and SQS request. */
  request(command: string, send: () => Promise<unknown>): Promise<unknown>;
}

interface PipelineOptions {
  /** Replaces fields of the functions' configuration. */
  readonly config?: object;
  readonly telemetry?: Partial<Telemetry & ConsumerTelemetry>;
  readonly invocationMs?: number;
}

const NONE: Interference = { invoke: (run) => run(), request: (_command, send) => send() };
const SECRET = `whsec_${Buffer.alloc(24).toString('base64')}`;

/**
 * The invocation timeout. It is short because a frozen transaction holds real locks for most of it, but long enough for
 * pruning to start.
 */
const INVOCATION_MS = 3000;

const QUEUES = [
  { url: CONFIG.eventsQueueUrl, dlq: CONFIG.eventsDlqUrl, maxReceives: 20, create: createWorkFunction },
  {
    url: CONFIG.outboxQueueUrl,
    dlq: CONFIG.outboxDlqUrl,
    maxReceives: MAX_RECEIVES.consumer,
    create: createConsumeFunction,
  },
];

/** The receive, work, sweep and consume functions on in-memory DynamoDB and SQS, with a manual clock. */
export async function createPipeline(
  sources: Sources,
  consumer: Consumer,
  { invoke, request }: Interference = NONE,
  { config: changes, telemetry = {}, invocationMs = INVOCATION_MS }: PipelineOptions = {},
) {
  const config = { ...CONFIG, ...changes };
  const stage = await createMemoryStage();
  const clock = createManualClock();
  const world: SqsWorld = { state: NO_MESSAGES };
  const sqs = createSqs(world);
  setTime(world, clock.now());
  const secrets = JSON.stringify(Object.fromEntries([...sources.keys()].map((name) => [name, [SECRET]])));
  const client = (send: (command: { input: object }) => Promise<unknown>) => ({
    send: ((command: { input: object }) => request(command.constructor.name, () => send(command))) as never,
  });
  const sendToSqs = async (command: { input: object }) =>
    sqs(command.constructor.name.replace('Command', ''), command.input);
  const parts = () => {
    // An invocation's sleeps return immediately and advance only its own clock.
    let sleptMs = 0;
    const ownClock: Clock = {
      now: () => plus(clock.now(), sleptMs),
      async sleep(ms) {
        sleptMs += ms;
      },
    };
    return {
      sources,
      consumer,
      clock: ownClock,
      chance: { token: randomUUID, random: () => 0.99 },
      telemetry: new Proxy(telemetry, { get: (given, name) => Reflect.get(given, name) ?? (() => {}) }) as never,
      dynamodb: client((command) => stage.client.send(command as never)),
      sqs: client((command) => trackRequest(command.constructor.name, sendToSqs(command))),
      secretsManager: client(async () => ({ SecretString: secrets })),
      bodies: createMemoryBodies().bodies,
      exchange: () => Promise.reject(new Error('no provider is called')),
    };
  };
  const invocation = (ms = invocationMs) => ({ endsAt: plus(clock.now(), ms), signal: new AbortController().signal });
  return {
    stage,
    now: clock.now,
    advance(ms: number): void {
      clock.advance(ms);
      setTime(world, clock.now());
    },
    /** Sends a signed delivery. Returns whether it was acknowledged. */
    async deliver(name: string, id: string, payload: object): Promise<boolean> {
      const source = sources.get(name);
      if (source === undefined) throw new Error(`unknown source ${name}`);
      const body = Buffer.from(JSON.stringify(payload));
      const { headers } = requireSignable(source).signer.sign(SECRET, {
        id,
        timestamp: toEpochSeconds(clock.now()),
        body,
        url: undefined,
      });
      const response = await invoke(() =>
        mustAwaitRequests(createReceiveFunction(config, parts()))(toApiEvent(name, { body, headers }), invocation()),
      );
      return response !== undefined && response.statusCode < 300;
    },
    /** Dispatches the outbox, and returns one invocation to run for each visible message. */
    async poll(): Promise<(() => Promise<void>)[]> {
      const deps = { ...createSendDeps(config, parts()), after: seconds(0) };
      await mustAwaitRequests(() => sweep(deps, invocation(60_000)))();
      return QUEUES.flatMap(({ url, create, ...policy }) =>
        receive(world, url, Number.POSITIVE_INFINITY, 30_000, policy).map((message) => async () => {
          const response = await invoke(() =>
            mustAwaitRequests(create(config, parts()))({ Records: [toRecord(url)(message)] }, invocation()),
          );
          if (response?.batchItemFailures.length === 0) remove(world, url, [message.id]);
        }),
      );
    },
    pending: async (): Promise<number> =>
      QUEUES.flatMap(({ url }) => messagesIn(world, url)).length + (await stage.rawItems('outbox')).length,
    parked: () => QUEUES.flatMap(({ dlq }) => messagesIn(world, dlq)),
    /** Moves dead letters back unchanged, as the SQS console does. */
    redrive(): void {
      for (const { url, dlq } of QUEUES) {
        for (const { id, body, attributes } of messagesIn(world, dlq)) {
          sqs('SendMessage', { QueueUrl: url, MessageBody: body, MessageAttributes: toAttributes(attributes) });
          remove(world, dlq, [id]);
        }
      }
    },
  };
}

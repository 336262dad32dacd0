import { findParkedRisks, redriveVerdict } from '../../cli/dlq/redrive-verdict.ts';
import { toOutgoing } from '../../cli/dlq/send-dead-letter.ts';
import { requireSignable } from '../../cli/send/signable-source.ts';
import { createKeyRecord } from '../../lambda/adapters/dynamodb/key-record.ts';
import type { Exchange } from '../../lambda/adapters/provider-keys/https-request.ts';
import type { Sources } from '../../lambda/authoring/define-sources.ts';
import { urlOfTenant } from '../../lambda/authoring/find-tenant.ts';
import { HISTORY } from '../../lambda/contract.ts';
import { splitTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import type { EventOutcome, Rejection } from '../../lambda/core/outcome.ts';
import type { EndedEvent, Telemetry } from '../../lambda/core/ports.ts';
import type { QueuedEnvelope } from '../../lambda/core/queue/envelope.ts';
import { decodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import type { MessageOutcome } from '../../lambda/core/queue/queue-message.ts';
import type { WaitState } from '../../lambda/core/queue/wait-state.ts';
import { epochMs, plus } from '../../lambda/core/time.ts';
import { createReceiveFunction } from '../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../lambda/entry/work-function.ts';
import type { WorkParts } from '../../lambda/function-parts.ts';
import { ruleKeysOf } from '../../lambda/identity/removed-key.ts';
import { readDeadLetter } from '../../lambda/keep/dead-letter.ts';
import type { HttpResponse } from '../../lambda/receive/respond.ts';
import { type Delivery, toApiEvent } from './api-event.ts';
import { CONFIG } from './config.ts';
import { createMemoryStage, type DynamoStage } from './dynamodb-stage.ts';
import { createManualClock, type ManualClock } from './manual-clock.ts';
import { createMemoryBodies } from './memory-bodies.ts';
import { createMemoryQueues, type MemoryQueues } from './memory-queues.ts';
import type { Message } from './memory-sqs/queues.ts';
import { mustAwaitRequests } from './pending-requests.ts';

/** The queue URLs that all tests use. */
export const { eventsQueueUrl: EVENTS, eventsDlqUrl: DEAD_LETTERS } = CONFIG;

/** Attempts after which an event is parked. */
export const MAX_ATTEMPTS = 3;

/** The receive and work functions, running on an in-memory DynamoDB and in-memory queues. */
export interface Receiver {
  readonly stage: DynamoStage;
  readonly queues: MemoryQueues;
  /** Bodies that did not fit a message, by key. */
  readonly stored: ReadonlyMap<string, Uint8Array>;
  readonly queued: () => readonly QueuedEnvelope[];
  /** The dead letters, each with the reason why it was parked. */
  readonly parked: () => readonly (QueuedEnvelope & Pick<WaitState, 'parked'>)[];
  /** Gives the worker the next visible message. */
  work(queue?: string): Promise<MessageOutcome | 'nothing'>;
  /** Gives the worker every visible message. */
  workAll(queue?: string): Promise<void>;
  /** Replaces both functions with those of another release. `undefined` records none, as version 0.3.0 did. */
  setRelease(release: string | undefined): void;
  /** Runs another release's worker from now on. */
  deployWorker(create: typeof createWorkFunction): void;
  /** Runs the scheduled history cleanup, by default with the worker's default timeout. */
  cleanUp(timeoutMs?: number): Promise<unknown>;
  readonly warnings: readonly string[];
  /** The fields of each warning. */
  readonly logged: readonly unknown[];
  /** Returns the event ID and kind of each outcome, excluding `queued`. */
  finalOutcomes(): readonly { readonly eventId: string; readonly kind: EventOutcome['kind'] }[];
  /** Redrives all messages in the DLQ, either unchanged, as the SQS console does, or as the CLI rewrites them. */
  redrive(by?: 'console' | 'command line' | 'forced'): void;
  readonly clock: ManualClock;
  /** Draws 0.5, unless a test replaces `random`. */
  readonly chance: { random: () => number };
  /** The secret's value in Secrets Manager, or the error that reading it throws. */
  secretText: string | Error;
  /** A read of the secret waits for this. */
  secretDelay?: Promise<void> | undefined;
  readonly secretReads: () => number;
  /** Starts new instances of both functions, which keep the key record, and runs the receiver's initialization. */
  makeReady(rehearse?: (isInline: boolean) => unknown): Promise<void>;
  readonly outcomes: readonly EventOutcome[];
  /** The event that was reported to telemetry with each outcome. */
  readonly ended: readonly EndedEvent[];
  readonly rejections: readonly Rejection[];
  /** Sends a delivery without signing it. */
  send(source: string, delivery: Delivery): Promise<HttpResponse>;
  /** Signs a delivery at the current time, as the source's provider would, and sends it. */
  sendSigned(
    source: string,
    delivery: Delivery & { readonly id?: string; readonly secret?: string },
  ): Promise<HttpResponse>;
}

export async function createReceiver(
  sources: Sources,
  secrets: Readonly<Record<string, readonly string[]>>,
  maxBodyBytes = 1000,
  exchange: Exchange = async () => ({ kind: 'unavailable', reason: 'this test has no provider to ask' }),
  given: Partial<Pick<WorkParts, 'history' | 'targets' | 'bodies'>> & {
    readonly stage?: DynamoStage;
    readonly telemetry?: Telemetry;
  } = {},
): Promise<Receiver> {
  const stage = given.stage ?? (await createMemoryStage());
  const warnings: string[] = [];
  const logged: unknown[] = [];
  const clock = createManualClock();
  const outcomes: EventOutcome[] = [];
  const ended: EndedEvent[] = [];
  const rejections: Rejection[] = [];
  let reads = 0;
  let tokens = 0;
  const telemetry = {
    eventEnded(event: EndedEvent, outcome: EventOutcome) {
      ended.push(event);
      outcomes.push(outcome);
    },
    deliveryRejected: (_request: unknown, rejection: Rejection) => void rejections.push(rejection),
    attemptMeasured: () => {},
    warn(message: string, fields: unknown) {
      warnings.push(message);
      logged.push(fields);
    },
  };
  const secretsManager = {
    async send() {
      reads += 1;
      await receiver.secretDelay;
      if (receiver.secretText instanceof Error) throw receiver.secretText;
      return { SecretString: receiver.secretText };
    },
  };
  const queues = createMemoryQueues(clock);
  const objects = createMemoryBodies();
  const config = { ...CONFIG, maxAttempts: MAX_ATTEMPTS, maxBodyBytes };
  const parts = {
    sources,
    telemetry: given.telemetry ?? telemetry,
    clock,
    chance: { token: () => `token-${++tokens}`, random: () => 0.5 },
    dynamodb: stage.client,
    sqs: queues.client,
    secretsManager: secretsManager as never,
    bodies: given.history?.objects ?? given.bodies ?? objects.bodies,
    history: given.history,
    targets: given.targets,
    exchange,
  };
  let receive = createReceiveFunction(config, parts);
  let createWorker = createWorkFunction;
  let work = createWorker(config, parts);
  const living = (ms: number) => ({ endsAt: plus(clock.now(), ms), signal: new AbortController().signal });
  const receiver: Receiver = {
    stage,
    queues,
    stored: objects.stored,
    queued: () => queues.messages(EVENTS).map(({ body }) => decodeEnvelope(body)),
    parked: () =>
      queues.messages(DEAD_LETTERS).map(({ body }) => {
        const envelope = decodeEnvelope(body);
        return { ...envelope, parked: envelope.wait.parked };
      }),
    warnings,
    logged,
    setRelease(release) {
      receive = createReceiveFunction({ ...config, release }, parts);
      work = createWorker({ ...config, release }, parts);
    },
    deployWorker(create) {
      createWorker = create;
      work = create(config, parts);
    },
    cleanUp: (timeoutMs = 120_000) => mustAwaitRequests(work)(HISTORY.cleanupEvent, living(timeoutMs)),
    async work(queue = EVENTS) {
      const message = queues.receive(queue, 720_000);
      if (message === undefined) return 'nothing';
      const { batchItemFailures: kept } = await mustAwaitRequests(work)({ Records: [message] }, living(120_000));
      if (kept.length > 0) return 'keep';
      queues.delete(queue, message.messageId);
      return 'done';
    },
    async workAll(queue) {
      while ((await receiver.work(queue)) !== 'nothing');
    },
    finalOutcomes: () =>
      outcomes.flatMap(({ kind }, n) => (kind === 'queued' ? [] : [{ eventId: ended[n]?.eventId ?? '', kind }])),
    redrive(by = 'console') {
      for (const message of [...queues.messages(DEAD_LETTERS)]) {
        queues.put(EVENTS, by === 'console' ? message.body : sentByCommandLine(message, by === 'forced'));
        queues.delete(DEAD_LETTERS, message.id);
      }
    },
    clock,
    chance: parts.chance,
    outcomes,
    ended,
    rejections,
    secretText: JSON.stringify(secrets),
    secretReads: () => reads,
    makeReady(rehearse) {
      const newParts = () => ({
        ...parts,
        loadRuleKeys: createKeyRecord(stage.client, config.inboxTable, ruleKeysOf(sources), parts.telemetry),
      });
      receive = createReceiveFunction(config, newParts());
      work = createWorker(config, newParts());
      return receive.makeReady(rehearse);
    },
    send: (source, delivery) => mustAwaitRequests(receive)(toApiEvent(source, delivery), living(10_000)),
    sendSigned(source, { id = 'msg_1', secret, ...delivery }) {
      const { source: name, tenant } = splitTenant(source);
      const named = sources.get(name);
      if (named === undefined) throw new Error(`no source ${source}`);
      const { signer, publicUrl } = requireSignable(named);
      const { headers } = signer.sign(secret ?? secrets[source]?.[0] ?? '', {
        id,
        timestamp: Math.floor(clock.now() / 1000) as never,
        body: typeof delivery.body === 'string' ? Buffer.from(delivery.body) : delivery.body,
        url: publicUrl === undefined || tenant === undefined ? publicUrl : urlOfTenant(publicUrl, tenant),
      });
      return receiver.send(source, { ...delivery, headers: { ...headers, ...delivery.headers } });
    },
  };
  return receiver;
}

const ALL_OVERRIDES = { processExpired: true, processAmbiguous: true, processUnconfirmed: true };

function sentByCommandLine({ id: messageId, body, sentAt, receives }: Message, force: boolean): string {
  const letter = readDeadLetter('events', {
    messageId,
    receipt: '',
    body,
    receives,
    sentAt: epochMs(sentAt),
    firstReceivedAt: undefined,
    groupId: undefined,
    attributes: {},
  });
  if (letter.kind === 'unreadable') throw new Error(letter.problem);
  const { risks } = findParkedRisks(letter, undefined, epochMs(0));
  const verdict = redriveVerdict(force ? ['age', ...risks] : [], ALL_OVERRIDES);
  return toOutgoing(letter, verdict.kind === 'send' ? verdict.accepted : []).body;
}

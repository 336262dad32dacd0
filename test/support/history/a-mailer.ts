import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { createOperatorOutbox } from '../../../cli/aws/operator-outbox.ts';
import { createApp } from '../../../cli/console/server/app.ts';
import { toMessageBody } from '../../../lambda/adapters/sqs/message-body.ts';
import { MAX_RECEIVES } from '../../../lambda/contract.ts';
import type { EventOutcome } from '../../../lambda/core/outcome.ts';
import type { Targets } from '../../../lambda/core/publication.ts';
import { hours, plus, toIso } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import { type Consumer, type Handler, onceConsumer } from '../../../lambda/oncehook.ts';
import { queueIn } from '../cli/a-queue.ts';
import { CONFIG, TABLES } from '../config.ts';
import { mustAwaitRequests } from '../pending-requests.ts';
import { loadEarlierRuntime } from '../releases/bundles.ts';
import { aLedger } from './a-bad-release.ts';

/** Emits a message to the payload's address, in its customer's FIFO group. */
export const mail =
  (topic: string): Handler =>
  async ({ body }, work) => {
    const { customer, email = `${customer}@example.com` } = Object(body);
    work.emit(topic, { to: email }, { group: customer });
    return { email };
  };

const CURRENT = { createConsumeFunction, onceConsumer };

/** The code of the consumer: the current one, or that of `loadRuntime`. */
type Runtime = typeof CURRENT;

interface Options {
  readonly isFifo?: boolean;
  readonly isOff?: boolean;
  readonly effects?: boolean;
  readonly uniqueIds?: boolean;
  readonly hasSteps?: boolean;
  readonly name?: string;
  readonly targets?: Targets;
  /** Replaces the consumer that mails. */
  readonly consumer?: Consumer;
}

/** The receiver, worker, consumer and CLI. Each payment of the source `ledger` emits a receipt, which the consumer mails. */
export async function aMailer({ isFifo = false, hasSteps = false, name = '', ...options }: Options = {}) {
  const h = await aLedger(options);
  const { clock, queues, stage, deployment } = h;
  h.release('good', { on: { paid: mail('receipt') } });
  const suffix = isFifo ? '.fifo' : '';
  const urls = { outbox: `${CONFIG.outboxQueueUrl}${suffix}`, outboxDlq: `${CONFIG.outboxDlqUrl}${suffix}` };
  const otherQueue = deployment.queue;
  const own = { outbox: queueIn(queues, urls.outbox), outboxDlq: queueIn(queues, urls.outboxDlq) };
  deployment.queue = async (name) => (name === 'outbox' || name === 'outboxDlq' ? own[name] : otherQueue(name));
  deployment.outbox = async () => createOperatorOutbox({ client: stage.client, table: TABLES.outbox, isLocal: false });

  const api = {
    /** The IDs of the messages that were mailed. */
    sent: [] as string[],
    /** With `hasSteps`: the addresses that the step `render` was run for, and those that were then mailed. */
    rendered: [] as string[],
    mailed: [] as string[],
    /** The address in the payload of each attempt. */
    attempted: [] as string[],
    /** Called before each mail is sent. If it rejects, the mail is not sent. */
    before: async (_to: string): Promise<void> => {},
    fail(error = (to: string) => new Error(`503 for ${to}`)): void {
      api.before = (to) => Promise.reject(error(to));
    },
    recover(): void {
      api.before = async () => {};
    },
  };
  let tokens = 0;
  const messageOutcomes: EventOutcome[] = [];
  const consumerOf = (runtime: Runtime) =>
    runtime.createConsumeFunction(
      { ...CONFIG, outboxQueueUrl: urls.outbox, outboxDlqUrl: urls.outboxDlq, outboxFifo: isFifo },
      {
        consumer:
          options.consumer ??
          runtime.onceConsumer<{ to: string }>(
            async ({ id, payload }, work) => {
              api.attempted.push(payload.to);
              if (name !== '') work.alsoOnce(name, payload);
              const render = async () => {
                api.rendered.push(payload.to);
                return payload.to;
              };
              const to = hasSteps ? await work.step('render', render) : payload.to;
              await api.before(to);
              api.mailed.push(to);
              api.sent.push(id);
            },
            { retryFor: hours(20) },
          ),
        telemetry: {
          messageEnded: (_, outcome) => void messageOutcomes.push(outcome),
          attemptMeasured() {},
          warn() {},
        },
        clock,
        chance: { token: () => `consumer-${++tokens}`, random: () => 0.5 },
        dynamodb: stage.client,
        sqs: queues.client,
      },
    );
  let consumer = consumerOf(CURRENT);

  /** Moves the outbox table's messages to the queue. */
  async function dispatch(): Promise<void> {
    const rows = (await stage.items('outbox')).toSorted((a, b) => Number(a['createdAtMs']) - Number(b['createdAtMs']));
    for (const { id, topic, payload, group, createdAtMs } of rows as Record<string, never>[]) {
      const attributes = { id: String(id), topic: String(topic), createdAt: toIso(createdAtMs as never) };
      queues.put(urls.outbox, toMessageBody(String(payload)), attributes, isFifo ? group : undefined);
      await stage.client.send(new DeleteItemCommand({ TableName: TABLES.outbox, Key: { id: { S: String(id) } } }));
    }
  }

  /** Dispatches, and gives the consumer every visible message. */
  async function consume(): Promise<void> {
    await dispatch();
    const receive = () =>
      queues.receiveBatch(urls.outbox, 180_000, { maxReceives: MAX_RECEIVES.consumer, dlq: urls.outboxDlq });
    for (let Records = receive(); Records.length > 0; Records = receive()) {
      const invocation = { endsAt: plus(clock.now(), 30_000), signal: new AbortController().signal };
      const kept = (await mustAwaitRequests(consumer)({ Records }, invocation)).batchItemFailures.map(
        (each) => each.itemIdentifier,
      );
      for (const { messageId } of Records) if (!kept.includes(messageId)) queues.delete(urls.outbox, messageId);
    }
  }

  const connect = async () => ({ deployment, monitoring: undefined as never });
  const app = createApp({ name: '', connect, canWrite: true, operator: 'ada', clock, emulator: undefined }, 't');

  return {
    ...h,
    api,
    messageOutcomes,
    dispatch,
    consume,
    urls,
    deployConsumer(runtime: Runtime = CURRENT): void {
      consumer = consumerOf(runtime);
    },
    inQueue: (name: keyof typeof urls) => queues.messages(urls[name]).map(({ attributes }) => attributes['id']),
    payAs: (customer: string, id: string) => h.deliver(id, 'paid', { customer }, 'ledger'),
    /** Lets the worker and the consumer run for this long. */
    async pass(minutes: number): Promise<void> {
      for (let n = 0; n < minutes; n += 1) {
        clock.advance(60_000);
        await h.workAll();
        await consume();
      }
    },
    /** Calls the console's API. */
    async call(path: string, body?: object) {
      const headers = { host: 'localhost', origin: 'http://localhost' };
      const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
      const response = await app.request(`/t/api/${path}`, init);
      return response.ok ? JSON.parse(await response.text()) : response.text();
    },
  };
}

/** Its worker is that of 0.25.0, whose replays sent their event's messages again, perhaps with a corrected payload. */
export async function aCorrectingMailer(options: Options = {}) {
  const m = await aMailer(options);
  m.deployWorker(loadEarlierRuntime('0.25.0').createWorkFunction);
  return m;
}

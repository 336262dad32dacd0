import { MAX_RECEIVES } from '../../../lambda/contract.ts';
import type { Invocation } from '../../../lambda/core/ports.ts';
import type { Targets } from '../../../lambda/core/publication.ts';
import { epochMs, plus, seconds } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import { defineSources, type Hooks, hmac, hours, onceConsumer, type Work } from '../../../lambda/oncehook.ts';
import { signDelivery } from '../../../lambda/providers/engine/sign.ts';
import { toApiEvent } from '../api-event.ts';
import { CONFIG, TABLES } from '../config.ts';
import { aMailer } from '../history/a-mailer.ts';
import { HISTORY_CONFIG } from '../history-table.ts';
import { createMemoryBodies } from '../memory-bodies.ts';
import { mustAwaitRequests } from '../pending-requests.ts';
import { seededRandom } from '../simulated-time.ts';
import { SHOP } from './a-receiver.ts';

/** What a recorded release's runtime also exports. */
export const CURRENT = {
  defineSources,
  hmac,
  onceConsumer,
  createReceiveFunction,
  createWorkFunction,
  createConsumeFunction,
};

export const PLACES = ['inline', 'queued', 'message', 'repair', 'hook', 'schema'] as const;

/** The stack's defaults. A queue hides a received message for six timeouts of its function. */
const RECEIVE_TIMEOUT = seconds(10);
const readersOf = (outboxUrl: string) =>
  [
    { name: 'work', url: CONFIG.eventsQueueUrl, timeout: seconds(120), maxReceives: MAX_RECEIVES.events },
    { name: 'consume', url: outboxUrl, timeout: seconds(30), maxReceives: MAX_RECEIVES.consumer },
  ] as const;

export const SECRET = 'a secret of the ledger';

type Definition = Parameters<Awaited<ReturnType<typeof aMailer>>['release']>[1];

interface Options {
  /** Of the source and the consumer. @default `retryFor: hours(20)` */
  readonly retries?: Pick<NonNullable<Definition>, 'retryFor' | 'onFailure'>;
  readonly maxAttempts?: number;
  /** Makes `alreadyDone` find a call this long after the time limit of its function. */
  readonly foundAfterMs?: number;
  readonly seed?: number;
  readonly isFifo?: boolean;
}

/**
 * The receiver, worker, consumer and CLI, with code in `place` that calls an API and then credits an account. While the
 * API hangs, each invocation that calls it is ended at its time limit, as Lambda would end it.
 */
export async function aHangingApi(place: (typeof PLACES)[number], options: Options = {}) {
  const { retries = { retryFor: hours(20) }, maxAttempts = 5, foundAfterMs = Infinity, seed = 1 } = options;
  const { isFifo = false } = options;
  const h = await aMailer({ isFifo });
  const suffix = isFifo ? '.fifo' : '';
  const urls = { outboxQueueUrl: CONFIG.outboxQueueUrl + suffix, outboxDlqUrl: CONFIG.outboxDlqUrl + suffix };
  const { clock, queues } = h;
  let running = { endsAt: clock.now(), stop: () => {} };

  const calls: { readonly key: string; readonly at: number; readonly limitAt: number }[] = [];
  const api = {
    calls,
    /** `crashes` stands for an endless loop or a killed process, in which no timer runs. */
    state: 'hangs' as 'hangs' | 'crashes' | 'works',
    async call(key: string): Promise<void> {
      calls.push({ key, at: clock.now(), limitAt: running.endsAt });
      if (api.state !== 'works') await new Promise(running.stop);
    },
  };
  const alreadyDone = async () => (calls.some(({ limitAt }) => limitAt + foundAfterMs <= clock.now()) ? 1 : undefined);
  const charge = (_event: unknown, work: Pick<Work, 'step'>) =>
    work.step('charge-card', (key) => api.call(key).then(() => 1), { alreadyDone });
  async function credit(_event: unknown, work: Pick<Work, 'write'>): Promise<void> {
    const add = { UpdateExpression: 'ADD effects :one', ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: 'all' }, ...add } });
  }
  const paid = (event: unknown, work: Pick<Work, 'step' | 'write'>) =>
    charge(event, work).then(() => credit(event, work));
  const validate = (value: unknown) => api.call('schema').then(() => ({ value }));
  const definitions: Record<typeof place, Definition> = {
    inline: { on: { paid } },
    queued: { on: { paid }, process: 'queued' },
    message: { on: { paid: async (_event, work) => void work.emit('charge', {}, { group: 'all' }) } },
    repair: { on: { paid: async () => {} }, repairs: { missed: { paid } } },
    hook: { on: { paid: credit } },
    schema: { on: { paid: { schema: { '~standard': { version: 1, vendor: 'test', validate } }, handle: credit } } },
  };

  const chance = { token: () => crypto.randomUUID(), random: seededRandom(seed * 7919) };
  const { objects, bodies } = createMemoryBodies();
  const published: string[] = [];
  const targets: Targets = {
    send: async (_target, { key }) => ({ kind: 'accepted', id: String(published.push(key)) }),
    checkBus: async () => undefined,
  };
  function functionsOf(runtime: typeof CURRENT, changes: Definition = {}, hooks: Hooks = {}) {
    const definition = { on: {}, ...definitions[place], ...retries, ...changes };
    h.release('v1', definition);
    const config = { ...CONFIG, ...urls, outboxFifo: isFifo, maxAttempts, release: 'v1' };
    const parts = {
      sources: runtime.defineSources(
        { ledger: { provider: runtime.hmac(SHOP), ...definition } },
        place === 'hook' ? { around: (_event, next) => api.call('hook').then(next) } : hooks,
      ),
      consumer: runtime.onceConsumer(paid, { retryFor: retries.retryFor }),
      telemetry: { eventEnded() {}, messageEnded() {}, deliveryRejected() {}, attemptMeasured() {}, warn() {} },
      clock,
      chance,
      dynamodb: h.stage.client,
      sqs: queues.client,
      secretsManager: { send: async () => ({ SecretString: JSON.stringify({ ledger: [SECRET] }) }) } as never,
      bodies,
      targets,
      history: { ...HISTORY_CONFIG, objects, onOverdue() {}, withTimeout: <T>(work: Promise<T>) => work },
      exchange: () => Promise.reject(new Error('no provider is called')),
    };
    return {
      receive: mustAwaitRequests(runtime.createReceiveFunction(config, parts)),
      work: mustAwaitRequests(runtime.createWorkFunction(config, parts)),
      consume: mustAwaitRequests(runtime.createConsumeFunction(config, parts)),
    };
  }
  let functions = functionsOf(CURRENT);

  /** Returns `undefined` if the function timed out. */
  async function invoke<T>(timeout: number, run: (invocation: Invocation) => Promise<T>): Promise<T | undefined> {
    const endsAt = plus(clock.now(), timeout);
    const tasks = new Set<() => Promise<void>>();
    const stuck = new Promise<undefined>((resolve) => {
      running = { endsAt, stop: () => void setImmediate(resolve, undefined) };
    });
    const beforeTimeout: Invocation['beforeTimeout'] = (task) => {
      tasks.add(task);
      return () => tasks.delete(task);
    };
    const result = await Promise.race([run({ endsAt, signal: new AbortController().signal, beforeTimeout }), stuck]);
    if (result !== undefined) return result;
    clock.set(plus(endsAt, -800));
    if (api.state === 'hangs') for (const task of tasks) await task();
    clock.set(endsAt);
    return undefined;
  }

  /** Delivers a payload, and returns the status of the response. */
  async function send(payload: object, path = 'ledger'): Promise<number> {
    const body = JSON.stringify(payload);
    const headers = signDelivery(hmac(SHOP).scheme, SECRET, { id: '', timestamp: 0 as never, body: Buffer.from(body) });
    const request = toApiEvent(path, { body, headers });
    return (await invoke(RECEIVE_TIMEOUT, (invocation) => functions.receive(request, invocation)))?.statusCode ?? 503;
  }
  const deliver = () => send({ id: 'e1', type: 'paid' });

  /** All messages of the FIFO queue are in one group. */
  const unblocked = (url: string) => queues.messages(url).slice(0, url.endsWith('.fifo') ? 1 : undefined);

  /** Gives the next message to its function, if one is visible by `until`. */
  async function next(until = Infinity): Promise<boolean> {
    const [due] = readersOf(urls.outboxQueueUrl)
      .flatMap((reader) => unblocked(reader.url).map((each) => ({ ...each, ...reader })))
      .filter(({ visibleAt }) => visibleAt <= until)
      .toSorted((a, b) => a.visibleAt - b.visibleAt);
    if (due === undefined) return false;
    if (due.receives >= due.maxReceives) throw new Error('SQS would dead-letter the message');
    clock.set(epochMs(Math.max(clock.now(), due.visibleAt)));
    const record = queues.receive(due.url, 6 * due.timeout);
    const result = await invoke(due.timeout, (invocation) => functions[due.name]({ Records: [record] }, invocation));
    if (record !== undefined && result?.batchItemFailures.length === 0) queues.delete(due.url, record.messageId);
    return true;
  }

  return {
    ...h,
    api,
    published,
    charge,
    paid,
    send,
    deliver,
    next,
    deploy(runtime: typeof CURRENT, changes?: Definition, hooks?: Hooks): void {
      functions = functionsOf(runtime, changes, hooks);
    },
    /** Delivers the event once, and runs until the first attempt that calls the API has ended. */
    async start(): Promise<void> {
      await deliver();
      await h.dispatch();
      if (place === 'repair') await h.run('events repair missed --release v1 --accept-warnings --yes');
      while (calls.length === 0 && (await next()));
    },
    async pass(ms: number): Promise<void> {
      const until = clock.now() + ms;
      while (await next(until));
      clock.set(epochMs(Math.max(clock.now(), until)));
    },
    /** The inbox item of the event, message or repair that has not finished. */
    unfinished: async () => (await h.stage.items('inbox')).find(({ status }) => status !== 'processed'),
    /** The reason of each dead letter. */
    reasons: () => [
      ...h.parked().map(({ parked }) => parked?.reason),
      ...queues.messages(urls.outboxDlqUrl).map(({ attributes }) => attributes['reason']),
    ],
  };
}

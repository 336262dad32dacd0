/** Random histories of deliveries, resends and deployments that change the dedup window. `SEED=n` chooses others. */
import { randomUUID } from 'node:crypto';
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { requireSignable } from '../../../cli/send/signable-source.ts';
import type { Targets } from '../../../lambda/core/publication.ts';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { days, type EpochMs, hours, plus, toEpochSeconds, toIso } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import { createSweepFunction } from '../../../lambda/entry/outbox-functions.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import { createForwardHandler } from '../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../lambda/extensions/forward/options.ts';
import {
  defineSources,
  type Handler,
  onceConsumer,
  Permanent,
  publish,
  standardWebhooks,
} from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { createMemoryQueues } from '../../support/memory-queues.ts';
import { startPglite } from '../../support/pglite.ts';
import { seededRandom } from '../../support/simulated-time.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
const KINDS = ['dynamodb', 'dropping', 'sql', 'forward', 'publish', 'message'] as const;

/** Short windows keep the number of sweeps low. */
const WINDOWS = [1, 2, 5, 9, 'forever'] as const;

/** Often enough that the record is never stale. */
const SWEEP_EVERY_MS = hours(1) - 1;

const pglite = await startPglite();
const db = postgres(() => fromPglite(pglite));
beforeAll(async () => void (await pglite.exec(`${schemaSql()}; create table applied (id text)`)));
afterAll(() => pglite.close());

interface Options {
  /** How long TTL takes to delete an expired row. */
  readonly ttlDelayMs: number;
  readonly hasRecord: boolean;
}

/** The receiver, worker, consumer and sweep, with one source for each kind of effect. */
async function aStack({ ttlDelayMs, hasRecord }: Options) {
  await pglite.exec('truncate applied, oncehook.oncehook_events cascade');
  const stage = await createMemoryStage();
  const clock = createManualClock();
  const queues = createMemoryQueues(clock);
  const sent: string[] = [];
  const entryFor = (id: string) => ({ Put: { TableName: TABLES.accounts, Item: { accountId: randomUUID(), id } } });
  const write: Handler = async ({ id }, work) => void work.write(entryFor(id));
  const forward = createForwardHandler(
    {
      async post({ body }) {
        sent.push(JSON.parse(Buffer.from(body).toString()).id);
        return { kind: 'answered', status: 200, retryAfter: undefined, headers: {} };
      },
      secret: async () => SECRET,
      wallClock: clock,
    },
    'https://app.example/hooks',
    readForwardOptions({ secret: 'app' }),
  );
  const targets: Targets = {
    send: async (_target, { eventId }) => ({ kind: 'accepted', id: String(sent.push(eventId)) }),
    checkBus: async () => undefined,
  };
  const insert = db.handler(async ({ id, body }, work) => {
    const { payment, failsUntil } = Object(body);
    if (clock.now() < failsUntil) throw new Permanent('not yet');
    if (payment !== undefined) work.alsoOnce(payment);
    await work.tx.query('insert into applied values ($1)', [id]);
  });
  const provider = standardWebhooks();
  const sources = defineSources({
    dynamodb: { provider, on: { paid: write } },
    dropping: { provider, on: { paid: write }, olderThanWindow: 'drop' },
    sql: { provider, on: { paid: insert } },
    forward: { provider, on: { paid: forward } },
    publish: { provider, on: { paid: publish('orders') } },
  });
  const SecretString = JSON.stringify(Object.fromEntries(KINDS.map((kind) => [kind, [SECRET]])));
  const parts = {
    sources,
    consumer: onceConsumer(async ({ id }, work) => void work.write(entryFor(id))),
    clock,
    targets,
    chance: { token: randomUUID, random: () => 0.5 },
    telemetry: new Proxy({}, { get: () => () => {} }) as never,
    dynamodb: stage.client,
    sqs: queues.client,
    secretsManager: { send: async () => ({ SecretString }) } as never,
    bodies: createMemoryBodies().bodies,
    exchange: () => Promise.reject(new Error('no provider is called')),
  };
  const config = { ...CONFIG, dedupWindowDays: 14 as number | 'forever' };
  const invocation = () => ({ endsAt: plus(clock.now(), 60_000), signal: new AbortController().signal });
  const sweep = async () => hasRecord && createSweepFunction(config, parts)({}, invocation());

  async function drain(url: string, create: typeof createWorkFunction | typeof createConsumeFunction): Promise<void> {
    const record = queues.receive(url, 60_000);
    if (record === undefined) return;
    expect(await create(config, parts)({ Records: [record] }, invocation())).toEqual({ batchItemFailures: [] });
    queues.delete(url, record.messageId);
  }

  return {
    clock,
    async deploy(window: number | 'forever'): Promise<void> {
      config.dedupWindowDays = window;
      await sweep();
    },
    async passHours(count: number): Promise<void> {
      for (let n = 0; n < count; n += 1) {
        clock.advance(SWEEP_EVERY_MS);
        await sweep();
      }
      const deletedUpTo = (clock.now() - ttlDelayMs) / 1000;
      for (const { id, expiresAt } of await stage.rawItems('inbox')) {
        if (id !== undefined && Number(expiresAt?.N) <= deletedUpTo)
          await stage.client.send(new DeleteItemCommand({ TableName: TABLES.inbox, Key: { id } }));
      }
      await pglite.query('delete from oncehook.oncehook_events where expires_at <= to_timestamp($1)', [
        clock.now() / 1000,
      ]);
    },
    async send(kind: (typeof KINDS)[number], id: string, at: EpochMs, more: object = {}): Promise<void> {
      const source = sources.get(kind);
      if (source === undefined) {
        queues.put(CONFIG.outboxQueueUrl, '{}', { id, topic: 'receipt', createdAt: toIso(at) });
        return drain(CONFIG.outboxQueueUrl, createConsumeFunction);
      }
      const body = Buffer.from(JSON.stringify({ id, type: 'paid', timestamp: toIso(at), ...more }));
      const { headers } = requireSignable(source).signer.sign(SECRET, {
        id,
        timestamp: toEpochSeconds(clock.now()),
        body,
        url: undefined,
      });
      const response = await createReceiveFunction(config, parts)(toApiEvent(kind, { body, headers }), invocation());
      expect(response.statusCode).toBeLessThan(300);
      return drain(CONFIG.eventsQueueUrl, createWorkFunction);
    },
    /** An ID for each effect. */
    async applied(): Promise<readonly string[]> {
      const { rows } = await pglite.query<{ id: string }>('select id from applied');
      return [...sent, ...[...rows, ...(await stage.items('accounts'))].map(({ id }) => String(id))];
    },
    parkedRows: async () => (await stage.items('inbox')).filter(({ status }) => status === 'parked'),
    /** The IDs that are parked as `expired`. */
    expired: () => [
      ...queues
        .messages(CONFIG.eventsDlqUrl)
        .map(({ body }) => decodeEnvelope(body))
        .flatMap(({ eventId, wait }) => (wait.parked?.reason === 'expired' ? eventId : [])),
      ...queues
        .messages(CONFIG.outboxDlqUrl)
        .flatMap(({ attributes: { id, reason } }) => (reason === 'expired' ? id : [])),
    ],
  };
}

/** Returns the IDs that were applied twice, lost, or parked although no window since they occurred had passed. */
async function runHistory(seed: number, options: Options) {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const stack = await aStack(options);
  const times: EpochMs[] = [];
  const owed = new Set<string>();
  const provablyNew = new Set<string>();
  // Each history raises the window, rolls that back and raises it again, before it goes on at random.
  const [short, long] = [1 + below(2), WINDOWS[2 + below(3)]];
  const windows = [short, long, short, long, ...Array.from({ length: 3 }, () => WINDOWS[below(WINDOWS.length)])];
  for (const window of windows) {
    await stack.deploy(window ?? 'forever');
    const deployedAt = stack.clock.now();
    const windowMs = typeof window === 'number' ? days(window) - hours(1) : Number.POSITIVE_INFINITY;
    for (let round = 0; round < 3; round += 1) {
      times.push(stack.clock.now());
      // The newest event is usually delivered at once. Two recent ones are resent, or delivered late.
      for (const back of [...(random() < 0.6 ? [0] : []), below(4), below(8)]) {
        const n = times.length - 1 - back;
        const at = times[n];
        if (at === undefined) continue;
        const isWithin = stack.clock.now() - at < windowMs;
        for (const kind of KINDS) {
          const id = `${kind}-${n}`;
          await stack.send(kind, id, at);
          if (isWithin || kind !== 'dropping') owed.add(id);
          if (isWithin && at > deployedAt + hours(1)) provablyNew.add(id);
        }
      }
      await stack.passHours(1 + below(40));
    }
  }
  const [applied, expired] = [await stack.applied(), stack.expired()];
  return {
    twice: applied.filter((id, n) => applied.indexOf(id) !== n),
    lost: [...owed].filter((id) => !applied.includes(id) && !expired.includes(id)),
    needlesslyParked: [...provablyNew].filter((id) => !applied.includes(id)),
  };
}

describe.each([
  ['prompt', 0],
  ['late', days(4)],
])('with %s TTL deletion', (_name, ttlDelayMs) => {
  it.each([0, 1, 2, 3].map((n) => 4 * SEED + n))('no event is applied twice or lost (seed %i)', async (seed) => {
    expect(await runHistory(seed, { ttlDelayMs, hasRecord: true })).toEqual({
      twice: [],
      lost: [],
      needlesslyParked: [],
    });
  });

  it('a history without the window record applies every kind of event twice', async () => {
    const { twice } = await runHistory(4, { ttlDelayMs, hasRecord: false });

    expect(new Set(twice.map((id) => id.split('-')[0]))).toEqual(new Set(KINDS));
  });

  it("a SQL handler does not apply a parked event whose twin's row expired under an earlier window", async () => {
    const { deploy, send, passHours, clock, applied, parkedRows } = await aStack({ ttlDelayMs, hasRecord: true });
    const at = clock.now();
    const twin = { payment: 'in_1', failsUntil: at + 1 };
    await deploy(1);
    await send('sql', 'twin', at, twin);
    await send('sql', 'first', at, { payment: twin.payment });
    await deploy(9);
    await passHours(48);

    await send('sql', 'twin', at, twin);

    expect(await applied()).toEqual(['first']);
    expect(await parkedRows()).toMatchObject([{ eventId: 'twin', lastError: { name: 'LateTwin' } }]);
  });
});

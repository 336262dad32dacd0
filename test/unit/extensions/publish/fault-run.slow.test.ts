import { expect, it } from 'vitest';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { seconds, toIso } from '../../../../lambda/core/time.ts';
import { createBuses } from '../../../../lambda/extensions/publish/adapters/buses.ts';
import { createTargets } from '../../../../lambda/extensions/publish/adapters/targets.ts';
import { defineSources, type Handler, onceConsumer, publish, stripe } from '../../../../lambda/oncehook.ts';
import { createTestClock } from '../../../../packages/local/testing/clock.ts';
import type { Interference } from '../../../../packages/local/testing/control.ts';
import { buildRequest, withoutVerification } from '../../../../packages/local/testing/delivery.ts';
import { createPipeline } from '../../../../packages/local/testing/pipeline.ts';
import { createQueues } from '../../../../packages/local/testing/queues.ts';
import { createRecorder } from '../../../../packages/local/testing/recorder.ts';
import { createStoreClient } from '../../../../packages/local/testing/tables.ts';
import { TARGETS } from '../../../support/flows/a-publisher.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { seededRandom } from '../../../support/simulated-time.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const ALL = Object.keys(TARGETS);

it(`300 events reach every target under one key each, despite crashes, failed entries and an outage (seed ${SEED})`, async () => {
  const random = seededRandom(SEED);
  const clock = createTestClock(T0, () => true);
  const faults = { crashes: 0, failedEntries: 0, lostResponses: 0, outage: 0 };
  const happens = (fault: keyof typeof faults, isDue: boolean): boolean => {
    if (isDue) faults[fault] += 1;
    return isDue;
  };

  const copies: { readonly target: string; readonly key: string; readonly name: string }[] = [];
  const accept = (target: string, key: string, body: string): string => {
    copies.push({ target, key, name: JSON.parse(body).id });
    if (happens('lostResponses', random() < 0.03)) throw new Error('socket hang up');
    return 'm1';
  };
  const putEvents = async ({ input }: { input: { Entries?: [{ Resources: [string]; Detail: string }] } }) => {
    if (input.Entries === undefined) return {};
    if (happens('failedEntries', random() < 0.15))
      return { FailedEntryCount: 1, Entries: [{ ErrorCode: 'InternalFailure' }] };
    const [{ Resources, Detail }] = input.Entries;
    return { Entries: [{ EventId: accept('orders', Resources[0].replace('oncehook:', ''), Detail) }] };
  };
  const sendMessage = async ({
    input,
  }: {
    input: { QueueUrl: string; MessageBody: string; MessageAttributes: { id: { StringValue: string } } };
  }) => {
    if (happens('outage', input.QueueUrl === 'audit' && clock.now() < T0 + seconds(60))) throw new Error('timed out');
    return {
      MessageId: accept(input.QueueUrl.replace('.fifo', ''), input.MessageAttributes.id.StringValue, input.MessageBody),
    };
  };
  const targets = createTargets(
    { orders: { bus: 'orders' }, audit: { queue: 'audit' }, ledger: { queue: 'ledger.fifo' } },
    { send: sendMessage as never },
    createBuses({ send: putEvents as never }, clock),
    clock,
  );

  const emit: Handler = async ({ id, type }, work) => {
    work.emit('order.paid', { id });
    if (type === 'broken') throw new Error('never commits');
  };
  const defined = defineSources({ shop: { provider: stripe(), on: { '*': publish(ALL), emits: emit, broken: emit } } });
  const sources = new Map([...defined].map(([name, source]) => [name, withoutVerification(source)]));
  const consumer = onceConsumer({ 'order.paid': publish(ALL) });
  // Each event or message crashes at most twice, which stays below `maxAttempts`.
  const crashed: string[] = [];
  const interference: Interference = {
    interleave: async () => undefined,
    warn() {},
    async at(_point, { key }) {
      if (!happens('crashes', random() < 0.04 && crashed.indexOf(key) === crashed.lastIndexOf(key))) return 'continue';
      crashed.push(key);
      return 'crash';
    },
  };
  const queues = createQueues(clock, () => {});
  const pipeline = createPipeline(
    { sources, targets: TARGETS },
    { sources, consumer, clock, queues, targets, control: { interference } },
  );
  const telemetry = createRecorder(() => {}, interference.warn);

  async function deliverAll(events: readonly object[]): Promise<void> {
    for (let waiting = events; waiting.length > 0; await pipeline.runQueues(clock.now(), telemetry)) {
      const unacknowledged: object[] = [];
      for (const event of waiting) {
        clock.reach(clock.now() + seconds(1));
        for (const source of defined.values()) {
          const { statusCode } = await pipeline.receive(buildRequest(source, event, {}, clock.now()), telemetry);
          if (statusCode >= 300) unacknowledged.push(event);
        }
      }
      waiting = unacknowledged;
      clock.reach(clock.now() + seconds(60));
    }
    await pipeline.runQueues(Number.POSITIVE_INFINITY, telemetry);
  }
  const keysOf = (id: string, target?: string) =>
    new Set(copies.flatMap((copy) => (copy.name === id && (target ?? copy.target) === copy.target ? copy.key : [])));

  const events = Array.from({ length: 300 }, (_, n) => ({ id: `evt_${n}`, type: n % 4 === 0 ? 'emits' : 'paid' }));
  const broken = Array.from({ length: 10 }, (_, n) => ({ id: `broken_${n}`, type: 'broken' }));
  await deliverAll([...events, ...broken, ...events.filter(() => random() < 0.2)]);

  expect(Math.min(...Object.values(faults)), JSON.stringify(faults)).toBeGreaterThan(20);
  expect(copies.length).toBeGreaterThan(900);
  expect(
    events.filter(({ id }) => keysOf(id).size !== 1 || ALL.some((target) => keysOf(id, target).size !== 1)),
  ).toEqual([]);
  expect(new Set(copies.map(({ key }) => key)).size).toBe(300);
  expect(copies.filter(({ name }) => name.startsWith('broken'))).toEqual([]);
  expect(queues.list('events-dlq', 'outbox-dlq').filter(({ body }) => !body.includes('broken_'))).toEqual([]);

  // A replay clears the finished row, and sends the event again.
  const inbox = createOperatorInbox({
    client: createStoreClient(pipeline.store, () => {}),
    table: 'oncehook.inbox',
    isLocal: false,
  });
  const replayed = events.slice(0, 20);
  for (const listed of (await inbox.readMany(replayed.map(({ id }) => `shop#${id}`))).values()) {
    if (listed.kind === 'row')
      await inbox.clear(listed.record, {
        at: toIso(clock.now()),
        by: 'test',
        reason: 'replay',
        was: 'processed',
        processedAt: undefined,
      });
  }
  await deliverAll(replayed);

  expect(replayed.map(({ id }) => ALL.map((target) => keysOf(id, target).size))).toEqual(
    replayed.map(({ type }) => Array(3).fill(type === 'emits' ? 1 : 2)),
  );
});

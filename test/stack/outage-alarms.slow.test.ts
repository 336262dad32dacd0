/** Runs outages through the functions, and evaluates the synthesized alarms on the lines that they would log. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { createConsumerTelemetry } from '../../lambda/adapters/telemetry/consumer-telemetry.ts';
import { createTelemetry } from '../../lambda/adapters/telemetry/telemetry.ts';
import { milliseconds, seconds } from '../../lambda/core/time.ts';
import {
  defineSources,
  type EventRule,
  forward,
  type Handler,
  hmac,
  hours,
  RetryLater,
} from '../../lambda/oncehook.ts';
import { firesAt, resolvedAlarms } from '../support/alarm-over-time.ts';
import { aConsumer } from '../support/flows/a-consumer.ts';
import { sdkError } from '../support/protocol.ts';
import { createReceiver } from '../support/receiver.ts';
import { startRoute } from '../support/route-server.ts';
import { valuesIn } from '../support/shown-metrics.ts';
import { aStack } from '../support/stack/a-stack.ts';
import { collectWrittenLines } from '../support/written-lines.ts';

const built = aStack();
const { stack } = built;
// No keeper runs here, and nothing else that reports a heartbeat.
const alarms = [...resolvedAlarms(built)].filter(
  ([name, { TreatMissingData }]) => name !== 'KeeperSilent' && TreatMissingData !== 'breaching',
);
const NAMESPACE = `Oncehook/${stack.stackName}`;
const EVENTS = 10;
const retryFor = hours(20);

async function aHandler(paid: Handler | EventRule) {
  const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
  const receiver = await createReceiver(defineSources({ shop: { provider, retryFor, on: { paid } } }), { shop: ['s'] });
  const event = { source: 'shop', eventId: 'e', type: 'paid', secretIndex: 0 };
  let logged = 0;
  return {
    ...receiver,
    send: (id: string) => receiver.sendSigned('shop', { body: JSON.stringify({ id, type: 'paid' }) }),
    log() {
      for (const outcome of receiver.outcomes.slice(logged))
        createTelemetry(NAMESPACE).eventEnded(event, outcome, milliseconds(1));
      logged = receiver.outcomes.length;
    },
  };
}

async function aForwardedRoute(handle: () => Promise<void>) {
  const route = await startRoute((response) =>
    handle().then(
      () => response.end(),
      () => response.writeHead(503).end(),
    ),
  );
  onTestFinished(route.close);
  const receiver = await aHandler(forward(route.url, { secret: 'app' }));
  return { ...receiver, send: (id: string) => receiver.send(id).then(() => receiver.workAll()) };
}

async function aMessageHandler(handle: () => Promise<void>) {
  const consumer = await aConsumer(handle, { options: { retryFor } });
  return {
    ...consumer,
    send(id: string) {
      consumer.put({ id: `shop#${id}#1` });
      return consumer.round();
    },
    async workAll() {
      for (let n = 0; n < EVENTS; n += 10) await consumer.round();
    },
    parked: () => consumer.queue.deadLetters,
    log() {
      for (const { name, outcome } of consumer.ended.splice(0))
        createConsumerTelemetry(NAMESPACE).messageEnded(name, outcome, milliseconds(1));
    },
  };
}

const written = collectWrittenLines();

type App = Awaited<ReturnType<typeof aForwardedRoute | typeof aMessageHandler | typeof aHandler>>;

/** Runs the app, and returns each alarm that began to fire, with the minute at which it did. */
async function pagesIn(minutes: number, app: App): Promise<readonly (readonly [string, number])[]> {
  const lines: { atMs: number; fields: Record<string, unknown> }[] = [];
  const pages: (readonly [string, number])[] = [];
  let firing: readonly string[] = [];
  const startedAt = app.clock.now();
  for (let minute = 0; minute < minutes; minute += 1) {
    await app.workAll();
    app.log();
    const atMs = app.clock.now();
    lines.push(...written.splice(0).map((line) => ({ atMs, fields: JSON.parse(line) })));
    const valuesOf: Parameters<typeof firesAt>[1] = (metric) =>
      lines.flatMap(({ atMs, fields }) => valuesIn([fields], metric).map(({ value }) => ({ atMs, value })));
    if (minute % 5 === 0) {
      const now = alarms.filter(([, alarm]) => firesAt(alarm, valuesOf, atMs)).map(([name]) => name);
      pages.push(
        ...now.filter((name) => !firing.includes(name)).map((name) => [name, (atMs - startedAt) / 60_000] as const),
      );
      firing = now;
    }
    app.clock.advance(seconds(60));
  }
  return pages;
}

/** The first retry after 30 minutes depends on the backoff. */
const onePage = (name: string, latest = 60) => [[name, expect.toSatisfy((minute) => minute >= 30 && minute <= latest)]];

describe.each([
  ['handler', 'Failed', aHandler],
  ['forwarded route', 'Failed', aForwardedRoute],
  ['consumer', 'ConsumerFailed', aMessageHandler],
])('monitoring of a %s', (_kind, alarmName, create) => {
  async function anOutageOf(minutes: number) {
    const counts = { applied: 0 };
    const app: App = await create(async () => {
      if (app.clock.now() < until) throw new Error('the API is down');
      counts.applied += 1;
    });
    const until = app.clock.now() + seconds(60 * minutes);
    for (let n = 0; n < EVENTS; n += 1) await app.send(`e${n}`);
    return { app, counts };
  }

  it(`fires ${alarmName} once in a three-hour outage, and then applies each event once`, async () => {
    const { app, counts } = await anOutageOf(180);

    expect([await pagesIn(240, app), app.parked(), counts.applied]).toEqual([onePage(alarmName), [], EVENTS]);
  });

  it.each([0, 1, 29])('fires nothing for an outage of %i minutes', async (minutes) => {
    const { app, counts } = await anOutageOf(minutes);

    expect([await pagesIn(70, app), counts.applied]).toEqual([[], EVENTS]);
  });

  it.each([
    ['claimed', 'ThrottlingException'],
    ['processed', 'ThrottlingException'],
    ['processed', 'AccessDeniedException'],
    ['processed', 'InternalServerError'],
  ])(`fires ${alarmName} while each write of "%s" fails with %s`, async (status, name) => {
    const app = await create(async () => {});
    const failWith = (error: string): void =>
      app.stage.intercept(({ input }) =>
        JSON.stringify(input).includes(status) ? { before: sdkError(error) } : undefined,
      );
    // Throttling queues the event. Denied access would get a 5xx response, which has its own alarm.
    failWith('ThrottlingException');
    await app.send('e1');

    failWith(name);

    expect(await pagesIn(65, app)).toEqual(onePage(alarmName));
  });

  it('fires nothing for one failure of work that has waited in its queue for a day', async () => {
    let runs = 0;
    const app = await create(async () => {
      runs += 1;
      if (runs === 1) throw new Error('the API is down');
    });
    app.stage.intercept(() => ({ before: sdkError('ThrottlingException') }));
    await app.send('e1');
    app.stage.intercept(undefined);

    app.clock.advance(hours(24));

    expect([await pagesIn(10, app), runs]).toEqual([[], 2]);
  });
});

it('fires nothing if DynamoDB fails once for a message that has waited for an hour', async () => {
  const app = await aMessageHandler(async () => {
    throw new RetryLater(7200, 'not ready');
  });
  await app.send('e1');
  app.clock.advance(hours(1));
  app.stage.intercept(() => ({ before: sdkError('ThrottlingException') }));

  await app.workAll();
  app.stage.intercept(undefined);

  expect(await pagesIn(10, app)).toEqual([]);
});

async function aBusyRoute() {
  const route = await startRoute((response) => response.writeHead(503, { 'oncehook-route': 'v1 busy' }).end());
  onTestFinished(route.close);
  return aHandler(forward(route.url, { secret: 'app' }));
}

async function aBusyLock() {
  const app = await aHandler({ serialize: () => 'cus_1', handle: async () => {} });
  app.stage.intercept(({ input }) =>
    JSON.stringify(input).includes('lockToken') ? { before: sdkError('ConditionalCheckFailedException') } : undefined,
  );
  return app;
}

const aBusyItem = (create: typeof aHandler | typeof aMessageHandler) => async () => {
  const app = await create(async () => {});
  app.stage.intercept(({ input }) =>
    JSON.stringify(input).includes('processed') ? { before: sdkError('TransactionConflictException') } : undefined,
  );
  return app;
};

it.each([
  ['a busy route', 'Failed', aBusyRoute],
  ['a busy lock', 'Failed', aBusyLock],
  ['a busy item', 'Failed', aBusyItem(aHandler)],
  ['a busy item', 'ConsumerFailed', aBusyItem(aMessageHandler)],
])('%s fires the alarm %s after 30 minutes', async (_cause, alarmName, create) => {
  const app = await create();

  await app.send('e1');

  expect([await pagesIn(45, app), app.parked()]).toEqual([onePage(alarmName, 40), []]);
});

it.each([
  ['handler', aHandler],
  ['consumer', aMessageHandler],
])('no alarm fires while a %s throws RetryLater', async (_kind, create) => {
  let runs = 0;
  const app = await create(async () => {
    runs += 1;
    throw new RetryLater(60, 'the account does not exist yet');
  });

  await app.send('e1');

  expect(await pagesIn(45, app)).toEqual([]);
  expect(runs).toBeGreaterThan(20);
});

it('a forwarded request is not sent again when its commit is throttled for five seconds', async () => {
  let calls = 0;
  const app = await aForwardedRoute(async () => {
    calls += 1;
  });
  const until = app.clock.now() + seconds(5);
  app.stage.intercept(() =>
    calls > 0 && app.clock.now() < until ? { before: sdkError('ThrottlingException') } : undefined,
  );

  await app.send('e1');

  expect([calls, app.outcomes.at(-1)?.kind]).toEqual([1, 'processed']);
});

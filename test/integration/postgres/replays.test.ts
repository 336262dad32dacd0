/** Tests which forwarded requests make `db.route` replace its record of an applied event and run the route again. */
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { Pool } from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Sources } from '../../../lambda/authoring/source.ts';
import { days } from '../../../lambda/core/time.ts';
import { INBOX_CREATED_VARIABLE } from '../../../lambda/environment.ts';
import { defineSources, type EventRule, forward } from '../../../lambda/oncehook.ts';
import * as currentPostgres from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { shopPreset } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { anApplication } from '../../support/postgres/ambient/application.ts';
import { PG } from '../../support/postgres/ambient/clients.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { forwardAsPrevious, previousPostgres } from '../../support/releases/previous-release.ts';
import { startRoute } from '../../support/route-server.ts';

const servers = useServers();

/** The value of `secret('app')` in tests. */
const SECRET = 'app';

/** Each command has its own reason, or it would count as a repeat. */
let commands = 0;

/** Creates a `db.route` route that adds one account per run, and the receivers that forward to it. */
async function aRoute(
  { ambient, fromPg, postgres } = currentPostgres as typeof previousPostgres,
  rule?: Partial<EventRule>,
) {
  await resetDatabase(servers());
  const pool = ambient(new Pool({ connectionString: urlOf(servers().port) }));
  const applied: unknown[] = [];
  const route = postgres(() => fromPg(pool)).route(
    async (request) => {
      await pool.query('insert into accounts (id) values (gen_random_uuid())');
      applied.push(/"id":"(\w+)"/.exec(await request.text())?.[1]);
      return new Response();
    },
    { secret: SECRET },
  );
  let losesResponse = false;
  const { url, close } = await startRoute(async (outgoing, _count, request) => {
    const { status, headers } = await route(new Request('http://127.0.0.1/', { method: 'POST', ...request }));
    if (losesResponse) outgoing.destroy();
    else outgoing.writeHead(status, Object.fromEntries(headers)).end();
    losesResponse = false;
  });
  onTestFinished(() => close().then(() => pool.end()));
  const handle = forward(url, { secret: 'app' });
  const sources = defineSources({ shop: { provider: shopPreset(), on: { paid: { ...rule, handle } } } });
  return {
    url,
    sources,
    runs,
    applied,
    loseNextResponse() {
      losesResponse = true;
    },
    aStack: (laterMs = 0) => aStack(sources, laterMs),
  };
}

/** Creates a SQL handler that adds one account and emits one message per run. */
async function aSqlHandler() {
  await resetDatabase(servers());
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  const paid = currentPostgres
    .postgres(() => currentPostgres.fromPg(pool))
    .handler(async (_event, { tx, emit }) => {
      await tx.query('insert into accounts (id) values (gen_random_uuid())');
      emit('receipt', {});
    });
  return { sources: defineSources({ shop: { provider: shopPreset(), on: { paid } } }), runs };
}

const runs = async () => (await runSql(servers(), 'select from accounts')).length;

/** Creates a stack with an empty inbox, whose clock is `laterMs` ahead of the first stack's. */
async function aStack(sources: Sources, laterMs = 0) {
  const stack = await createTestSystem({ sources });
  stack.clock.advance(laterMs);
  return {
    ...stack,
    anOperator: stack.operate,
    send: (id = 'e1') => stack.deliver(id).then(() => stack.workAll()),
    async operate(command: string) {
      const { code, notes } = await stack.run(`${command} shop e1 --reason test${++commands} --yes`);
      expect(code, notes).toBe(0);
      await stack.workAll();
    },
    shown: async (id = 'e1') => (await stack.json(`events show shop ${id}`))[0],
  };
}

describe('two stacks that forward to the same route', () => {
  it.each([
    ['newer', 0, 60_000],
    ['older', 60_000, 0],
  ])(
    'apply an event once when both forward it and the second stack has the %s inbox row',
    async (_age, firstAt, secondAt) => {
      const { aStack, runs } = await aRoute();
      const [first, second] = [await aStack(firstAt), await aStack(secondAt)];

      await first.send();
      await second.send();

      expect(await runs()).toBe(1);
      expect((await first.shown()).result).toEqual({ status: 200, guarantee: 'exactly-once' });
      expect(await second.shown()).toMatchObject({ status: 'processed', result: { alreadyApplied: true } });
    },
  );

  it('do not apply an event again after `inbox clear` on an unfinished row, but do after `events replay`', async () => {
    const { aStack, runs, loseNextResponse } = await aRoute();
    await (await aStack()).send();
    const second = await aStack(60_000);
    loseNextResponse();
    await second.send();

    await second.operate('inbox clear');
    await second.send();
    expect([(await second.shown()).status, await runs()]).toEqual(['processed', 1]);
    await second.operate('events replay');

    expect(await runs()).toBe(2);
  });

  it('report an error when one replays an event for which the other has written a newer record', async () => {
    const { aStack, runs } = await aRoute();
    const older = await aStack();
    await (await aStack(60_000)).send();
    await older.send();

    await older.operate('events replay');

    expect(await runs()).toBe(1);
    expect(older.outcomes.at(-1)).toMatchObject({
      error: { message: expect.stringMatching(/newer record.*receiver that applied it/) },
    });
  });
});

describe.each([
  ['this release', currentPostgres],
  ['the previous release', previousPostgres],
])('behind the db.route of %s', (_release, release) => {
  it('a replay is applied once, even if its response is lost and its inbox row is then cleared', async () => {
    const { aStack, runs, loseNextResponse } = await aRoute(release);
    const stack = await aStack();
    await stack.send();

    loseNextResponse();
    await stack.operate('events replay');
    await stack.operate('inbox clear');
    await stack.send();

    expect([(await stack.shown()).status, await runs()]).toEqual(['processed', 2]);
  });

  it('a delivery after the dedup window is applied again', async () => {
    const { aStack, runs } = await aRoute(release);
    const stack = await aStack();
    await stack.send();

    await stack.passDays(14);
    await stack.send();

    expect(await runs()).toBe(2);
  });

  it('an ordered event is applied once, and supersedes an older one, although its response is lost', async () => {
    const order: EventRule['order'] = { resource: () => 'sub_1', sequence: ({ id }) => id };
    const { sources, runs, loseNextResponse } = await aRoute(release, { order });
    await using receiver = await testReceiver({ sources });

    loseNextResponse();
    for (const id of ['2', '1']) await receiver.send('shop', { id, type: 'paid' });
    await receiver.drain();

    const last = Object.fromEntries(receiver.outcomes.map(({ id, outcome }) => [id, outcome]));
    expect([last, await runs()]).toEqual([{ 1: 'superseded', 2: 'processed' }, 1]);
  });
});

it('a replay from history is applied although the inbox has lost the row', async () => {
  const { aStack, runs } = await aRoute();
  const stack = await aStack();
  await stack.send();
  await stack.stage.client.send(new DeleteItemCommand({ TableName: 'inbox', Key: { id: { S: 'shop#e1' } } }));
  stack.clock.advance(1000);

  await stack.operate('events replay');

  expect(await runs()).toBe(2);
});

it("a request from the previous release's forward is applied if its generation is higher than the record's, and fails if it is lower", async () => {
  const { url, runs } = await aRoute();
  const kinds = [];

  for (const generation of [5, 6, 5]) kinds.push((await forwardAsPrevious({ url, secret: SECRET, generation })).kind);

  expect([kinds, await runs()]).toEqual([['applied', 'applied', 'failed'], 2]);
});

describe.each([
  ['a later time', [0, 1000]],
  ['the same time', [0, 0]],
  ['an earlier time', [1000, 0]],
])('a new testReceiver with %s', (_time, offsets) => {
  async function sendThroughEach(sources: Sources): Promise<void> {
    for (const offset of offsets) {
      await using receiver = await testReceiver({ sources, now: new Date(Date.UTC(2026, 0) + offset) });
      await receiver.send('shop', { id: 'e1', type: 'paid' });
      await receiver.drain();
    }
  }

  it.each([
    ['route', aRoute],
    ['SQL handler', aSqlHandler],
  ])('runs the %s again for an event ID that an earlier test used', async (_what, create) => {
    const { sources, runs } = await create();

    await sendThroughEach(sources);

    expect(await runs()).toBe(2);
  });
});

it.each([
  ['route', aRoute],
  ['SQL handler', aSqlHandler],
])('an emulator without --data runs a %s again only for events from before its start', async (_what, create) => {
  const { sources, runs } = await create();
  const first = await aStack(sources);
  const sentAt = first.clock.now();
  await first.send();
  onTestFinished(() => void vi.unstubAllEnvs());
  const counts = [];

  for (const startedAt of [sentAt, sentAt + 30_000]) {
    vi.stubEnv(INBOX_CREATED_VARIABLE, String(startedAt));
    await (await aStack(sources, 60_000)).send();
    counts.push(await runs());
  }

  expect(counts).toEqual([1, 2]);
});

describe('a SQL handler in a new inbox', () => {
  it.each([
    ['a route', aRoute, 0, 60_000],
    ['a SQL handler', aSqlHandler, 0, 60_000],
    ['a SQL handler with a later clock', aSqlHandler, 60_000, 0],
  ])('does not repeat the writes or messages of an event that %s has applied', async (_what, create, firstAt, at) => {
    const [first, { sources, runs }] = [await create(), await aSqlHandler()];
    await (await aStack(first.sources, firstAt)).send();
    const second = await aStack(sources, at);

    await second.send();

    expect([(await second.shown()).status, await runs(), await second.stage.items('outbox')]).toEqual([
      'processed',
      1,
      [],
    ]);
  });

  it('stores a warning with the event that it skipped', async () => {
    const { sources } = await aSqlHandler();
    const [first, second] = [await aStack(sources), await aStack(sources, 60_000)];

    await first.send();
    await second.send();

    expect([(await first.shown()).warnings, (await second.shown()).warnings]).toEqual([
      [],
      [{ warning: 'applied-elsewhere', advice: expect.stringContaining('its own schema') }],
    ]);
  });

  it('applies that event again for a replay', async () => {
    const { sources, runs } = await aSqlHandler();
    await (await aStack(sources)).send();
    const second = await aStack(sources, 60_000);
    await second.send();

    await second.operate('events replay');

    expect([await runs(), (await second.shown()).warnings]).toEqual([2, []]);
  });
});

it("a new testReceiver raises no warning for a sequence below that of an earlier test's event", async () => {
  const { sources } = await aRoute(undefined, { order: { resource: () => 'sub_1', sequence: ({ id }) => id } });

  for (const id of ['2', '1']) {
    await using receiver = await testReceiver({ sources });
    await receiver.send('shop', { id, type: 'paid' });

    expect(await receiver.drain()).toEqual([expect.not.objectContaining({ warnings: expect.anything() })]);
  }
});

it('an ordered event gets a warning only if another stack has already applied a newer one', async () => {
  const { sources } = await aRoute(undefined, { order: { resource: () => 'sub_1', sequence: ({ id }) => id } });
  const [first, second] = [await aStack(sources), await aStack(sources, 60_000)];
  const warnings = [];

  for (const [stack, id] of [
    [first, '2'],
    [second, '1'],
    [second, '2'],
    [first, '3'],
    [second, '4'],
  ] as const) {
    await stack.send(id);
    warnings.push((await stack.shown(id)).warnings.map(({ warning }: { warning: string }) => warning));
  }

  expect(warnings).toEqual([[], ['out-of-order'], [], [], []]);
});

it('the advice for out-of-order restores the newest state, also when it is followed twice', async () => {
  const order: EventRule['order'] = { resource: () => 'sub_1', sequence: ({ id }) => id.slice(1) };
  const { sources, applied } = await aRoute(undefined, { order });
  const [first, second] = [await aStack(sources), await aStack(sources, 60_000)];
  await first.send('e1');
  await second.send('e0');
  expect((await second.shown('e0')).warnings).toEqual([
    { warning: 'out-of-order', advice: expect.stringContaining('replay the newest event') },
  ]);

  for (let round = 0; round < 2; round += 1) await first.operate('events replay');
  for (const stack of [first, second]) await stack.send('e0');

  expect([applied, (await first.shown()).warnings]).toEqual([['e1', 'e0', 'e1', 'e1'], []]);
});

it.each([
  [days(14), days(14) - 1, '200 already-applied'],
  [days(14), days(14), '200 applied'],
  ['forever', days(10_000), '200 already-applied'],
] as const)(
  'with the dedup window %s, the same event received %s ms later gets %s',
  async (dedupWindow, gap, expected) => {
    const app = await anApplication(servers(), PG);
    const send = (generation: number) => app.deliver(() => {}, { generation, replay: false, dedupWindow });
    await send(7);

    expect(await send(7 + gap)).toBe(expected);
  },
);

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { discardEvents } from '../../../../cli/console/server/resolve-parked.ts';
import { defineSources, forward, hmac, hours, type OrderRule } from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem, isHistoryCall } from '../../../support/history/test-system.ts';
import { sdkError } from '../../../support/protocol.ts';
import { startRoute } from '../../../support/route-server.ts';

/** Sources `a` and `b` forward to one route. An event's ID is its sequence, followed by any letters. */
async function anOrderedRoute(options: Partial<OrderRule> = {}) {
  const saved: string[] = [];
  const failing = new Map<string, 'lost' | 'error' | 'slow 503'>();
  const route = await startRoute((response, _count, { body }) => {
    const { id } = JSON.parse(body.toString());
    const failure = failing.get(id);
    if (failure === 'error') return response.writeHead(500).end();
    saved.push(id);
    if (failure === 'lost') return response.destroy();
    if (failure === undefined) return response.end();
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 30_000);
    return response.writeHead(503).end();
  });
  onTestFinished(() => route.close().then(() => void vi.restoreAllMocks()));
  const handle = forward(route.url, { secret: 'app' });
  const sourcesWith = (more: Partial<OrderRule>) => {
    const order: OrderRule = { resource: () => 'sub_1', sequence: ({ id }) => Number.parseInt(id, 10), ...more };
    const source = (order: OrderRule) => ({
      provider: hmac(SHOP),
      on: { paid: { handle, order, retryFor: hours(1) }, other: handle },
    });
    return defineSources({ a: source(order), b: source({ scope: 'unrelated', ...order }) });
  };
  const h = await createTestSystem({ sources: sourcesWith(options) });
  const send = (id: string, source = 'a', type = 'paid') => h.deliver(id, type, {}, source).then(() => h.workAll());
  const wait = async (minutes: number): Promise<void> => {
    for (let n = 0; n < minutes; n += 1) {
      h.clock.advance(60_000);
      await h.workAll();
    }
  };
  const statusOf = async (id: string, source = 'a') => (await h.json(`events show ${source} ${id}`))[0].status;
  return { ...h, saved, failing, send, wait, statusOf };
}

it('supersedes an older event without sending it', async () => {
  const h = await anOrderedRoute();

  for (const id of ['2', '1', '3']) await h.send(id);

  expect([h.saved, await h.statusOf('1')]).toEqual([['2', '3'], 'superseded']);
});

it.each([
  ['the same time in whole seconds', '1796000000b'],
  ['an older time in milliseconds', '1795999999000'],
])('parks an event with %s without sending it', async (_what, id) => {
  const h = await anOrderedRoute();

  for (const each of ['1796000000', id]) await h.send(each);

  expect([h.saved, await h.statusOf(id)]).toEqual([['1796000000'], 'parked']);
});

it('sends a tie that an operator has decided, although its first request fails', async () => {
  const h = await anOrderedRoute();
  for (const id of ['1796000000', '1796000000b']) await h.send(id);
  h.failing.set('1796000000b', 'error');

  await h.run('dlq redrive --id 1796000000b --process-ambiguous --yes');
  await h.wait(1);
  h.failing.clear();
  await h.wait(10);

  expect([h.saved, await h.statusOf('1796000000b')]).toEqual([['1796000000', '1796000000b'], 'processed']);
});

it.each([
  ['whose response was lost', true],
  ['that was never sent', false],
])('says whether the route may have applied a superseded event %s', async (_what, wasSent) => {
  const h = await anOrderedRoute();
  h.failing.set('1', 'lost');
  for (const id of wasSent ? ['1', '2'] : ['2', '1']) await h.send(id);
  await h.wait(10);

  for (const command of [
    'events show a 1',
    'sequence reset a 1 --reason t --yes',
    'events replay a 1 --reason t --yes',
  ]) {
    const output = JSON.stringify(await h.run(command));
    expect([command, output.includes('An earlier request may have applied')]).toEqual([command, wasSent]);
  }
});

it.each([
  ['drop', ['1x']],
  ['apply', ['1x', '1y']],
] as const)('with tie: %s, two events with equal sequences result in forwarding %j', async (tie, expected) => {
  const h = await anOrderedRoute({ tie });

  for (const id of ['1x', '1y']) await h.send(id);

  expect(h.saved).toEqual(expected);
});

it('does not retry an event that failed during an outage after a newer one was applied', async () => {
  const h = await anOrderedRoute();
  h.failing.set('1', 'error');
  await h.send('1');
  h.failing.clear();

  await h.send('2');
  await h.wait(5);

  expect([h.saved, await h.statusOf('1')]).toEqual([['2'], 'superseded']);
});

it.each(['lost', 'slow 503'] as const)(
  'after a %s response, delays a newer event for the same resource until the lease ends',
  async (kind) => {
    const h = await anOrderedRoute();
    h.failing.set('1', kind);
    await h.send('1');
    h.failing.clear();

    await h.send('2');
    await h.wait(1);
    expect(h.saved).toEqual(['1']);
    expect((await h.run('events show a 2')).printed.join()).toContain("holds the lock on the order's resource");
    await h.wait(10);

    expect([h.saved.at(-1), await h.statusOf('2')]).toEqual(['2', 'processed']);
  },
);

it.each([
  [undefined, ['2', '1']],
  ['billing', ['2']],
])(
  'with the scope %s, forwards %j if another source sends an older event while the request for the newer one may still be running',
  async (scope, expected) => {
    const h = await anOrderedRoute(scope === undefined ? {} : { scope });
    h.failing.set('2', 'lost');

    await h.send('2', 'a');
    await h.send('1', 'b');

    expect(h.saved).toEqual(expected);
    expect(h.outcomes.at(-1)?.kind).toBe(scope === undefined ? 'processed' : 'retry-later');
  },
);

it('a newly configured order scope starts from the sequences that its sources have already stored', async () => {
  const h = await anOrderedRoute({ scope: 'billing' });
  await h.stage.put('sequences', { resource: 'a#sub_1', lastSequence: 5, eventId: '5' });

  for (const id of ['4', '6']) await h.send(id, 'b');
  await h.send('5z', 'a');

  expect(h.saved).toEqual(['6']);
});

it.each([{}, { scope: 'billing' }])(
  'the order option adds three DynamoDB requests per forwarded event (options: %j)',
  async (options) => {
    const h = await anOrderedRoute(options);
    const requestsOf = async (id: string, type: string): Promise<number> => {
      const before = h.stage.calls.length;
      await h.send(id, 'a', type);
      return h.stage.calls.slice(before).filter((call) => !isHistoryCall(call)).length;
    };
    await h.send('1');

    expect((await requestsOf('2', 'paid')) - (await requestsOf('3', 'other'))).toBe(3);
  },
);

it.each([
  [
    'conflicts',
    { before: sdkError('TransactionCanceledException', { CancellationReasons: [{ Code: 'TransactionConflict' }] }) },
  ],
  ['is applied without a response', { after: sdkError('TimeoutError') }],
])('forwards the event only once if the first write of its sequence %s', async (_fault, fault) => {
  const h = await anOrderedRoute();
  const faults = [fault];
  h.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? faults.shift() : undefined));

  await h.send('1');

  expect([faults, h.saved, await h.statusOf('1')]).toEqual([[], ['1'], 'processed']);
});

describe('a parked event that superseded an older one', () => {
  const WARNING = 'a#2 holds the sequence a#sub_1, so older events may have been superseded';

  async function aParkedHolder() {
    const h = await anOrderedRoute();
    h.failing.set('2', 'error');
    await h.send('2');
    await h.send('1');
    await h.wait(70);
    expect([await h.statusOf('2'), await h.statusOf('1'), h.saved]).toEqual(['parked', 'superseded', []]);
    return h;
  }

  it('is sent by a redrive', async () => {
    const h = await aParkedHolder();
    h.failing.clear();

    await h.run('dlq redrive --all --yes');
    await h.workAll();

    expect(h.saved).toEqual(['2']);
    expect((await h.stage.items('inbox')).filter((row) => 'heldSequence' in row)).toEqual([]);
  });

  it('is discarded with a warning, and the older event can be replayed after sequence reset', async () => {
    const h = await aParkedHolder();

    expect((await h.run('dlq discard --all --reason test --yes')).notes).toContain(WARNING);
    expect((await h.run('sequence reset a 1 --reason test --yes')).notes).not.toContain('PostgreSQL');
    await h.run('events replay a 1 --reason test --yes');
    await h.workAll();

    expect(h.saved).toEqual(['1']);
  });

  it('is discarded with a warning in the console', async () => {
    const h = await aParkedHolder();

    expect(await discardEvents(h.services, ['a#2'], { by: 'ops', reason: 'test' })).toMatchObject([
      { ok: true, warning: expect.stringContaining(WARNING) },
    ]);
  });

  it('is discarded without a warning once a newer event holds the sequence', async () => {
    const h = await aParkedHolder();
    await h.send('3');

    const { notes } = await h.run('dlq discard --all --reason test --yes');

    expect(notes).toContain('1 discarded');
    expect(notes).not.toContain('holds the sequence');
  });
});

/** What the option `calls` touches, what it leaves alone, and what it reports as unchecked. */
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { DynamoDBClient, GetItemCommand } from '@aws-sdk/client-dynamodb';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { defineSources, RetryLater, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { listenOnLoopback } from '../../base/loopback-server.ts';
import { testReceiver, testSchedules } from '../../testing.ts';
import {
  type Client,
  entriesOf,
  fetchFrom,
  type Program,
  schedulesOf,
  serveApi,
  viaFunction,
  viaMockedFetch,
  viaNodeHttp,
} from '../fixtures/a-remote-api.ts';

let printed: unknown[][];
let notices: unknown[][];
beforeEach(() => {
  const [warn, emit] = [
    vi.spyOn(console, 'warn').mockReturnValue(),
    vi.spyOn(process, 'emitWarning').mockReturnValue(),
  ];
  [printed, notices] = [warn.mock.calls, emit.mock.calls];
  return () => [warn, emit].map((each) => each.mockRestore());
});

const plans = ['pro', 'free'];
const copy = (api: Client) => async () => void (await api('/copy', await api('/plan')));
const isCopied = () => entriesOf('/copy').at(-1) === 'free';
const handling = (handle: () => Promise<unknown>): Program['rule'] => ({ handle: async () => void (await handle()) });
/** The schedules of one event whose handler has no step, message or call. */
const PLAIN = 4;

describe('without options', () => {
  const shipping = (ship: (key: string) => Promise<unknown>): Program => ({
    rule: { handle: async (_event, work) => void (await work.step('ship', ship)) },
    check: () => new Set(entriesOf('/ship')).size === 1,
  });

  it('fails a program that ships twice', async () => {
    const run = schedulesOf(shipping(() => viaFunction('/ship', crypto.randomUUID())));

    await expect(run).rejects.toThrow('crashes after its step "ship"');
  });

  it('fails a program that never ships after an error status', async () => {
    viaMockedFetch();
    const run = schedulesOf(shipping(async (body) => void (await fetch('http://api/ship', { method: 'POST', body }))));

    await expect(run).rejects.toThrow('gets a 503');
  });

  it('passes a program that ships once, and prints nothing', async () => {
    const api = viaMockedFetch();

    expect(await schedulesOf(shipping((key) => api('/ship', key)))).not.toHaveProperty('unchecked');
    expect([notices, printed]).toEqual([[], []]);
  });

  it('says that it failed no call only if the program has a step', async () => {
    expect(await schedulesOf({ rule: handling(async () => {}) })).toEqual({ schedules: PLAIN, isSample: false });
    expect((await schedulesOf(shipping((key) => viaFunction('/ship', key)))).unchecked).toEqual([
      expect.stringContaining('no HTTP request to fail'),
    ]);
  });
});

it("calls: 'ignore' adds no schedule, and prints nothing", async () => {
  const program = { rule: { serialize: () => 'a', handle: copy(viaMockedFetch()) }, plans };

  expect(await schedulesOf({ ...program, calls: 'ignore' })).toEqual({ schedules: 14, isSample: false });
  expect([notices, printed]).toEqual([[], []]);
});

it('refuses an unknown value of calls', async () => {
  const run = schedulesOf({ rule: handling(async () => {}), calls: true as never });

  await expect(run).rejects.toThrow("testSchedules: calls: Expected 'fail', 'pause' or 'ignore'.");
});

describe('a call', () => {
  it('has four failures of its own, even if its path repeats or changes', async () => {
    const api = viaMockedFetch();
    const rule = handling(async () => {
      for (const path of ['/graphql', '/graphql', '/graphql', `/${crypto.randomUUID()}`]) await api(path);
    });
    let failed = 0;
    const check: Program['check'] = ({ outcomes }) => {
      if (outcomes.some(({ error }) => error)) failed += 1;
    };

    expect(await schedulesOf({ rule, check, calls: 'fail' })).toEqual({ schedules: PLAIN + 16, isSample: false });
    expect(failed).toBe(16);
  });

  it('is failed although only a retry makes it, after a step that the retry skips', async () => {
    const api = viaMockedFetch();
    const rule: Program['rule'] = {
      async handle(_event, work) {
        await work.step('start', () => api('/jobs', 'job'));
        await viaFunction('/polls', 'poll');
        if (entriesOf('/polls').length === 1) throw new RetryLater(10, 'The job is running.');
        await api('/mails', 'done').catch(() => {});
      },
    };

    const run = schedulesOf({ rule, calls: 'fail', check: () => entriesOf('/mails').length > 0 });

    await expect(run).rejects.toThrow('gets a 503 before its call POST /mails');
  });

  it("is not a request to DynamoDB, so 'fail' says that it found none", async () => {
    viaMockedFetch();
    const rule = handling(async () => {
      await new DynamoDBClient().send(new GetItemCommand({ TableName: 'items', Key: { id: { S: 'a' } } }));
      await fetch('http://127.0.0.1:9', { headers: { 'X-Amz-Target': 'DynamoDB_20120810.GetItem' } });
    });

    const notice = expect.stringContaining('found no HTTP request to fail');
    const result = await schedulesOf({ rule, calls: 'fail' });
    expect(result).toEqual({ schedules: PLAIN, isSample: false, unchecked: [notice] });
    expect(printed).toEqual([[notice]]);
  });

  it('is not a request that a mocked fetch makes to answer', async () => {
    const inner = await viaNodeHttp();
    const api = viaMockedFetch(() => inner('/inner'));

    expect(await schedulesOf({ rule: handling(() => api('/outer')), calls: 'fail' })).toMatchObject({
      schedules: PLAIN + 4,
    });
  });

  it('is seen after occur has mocked fetch again', async () => {
    onTestFinished(() => void vi.unstubAllGlobals());
    const occur = () => vi.stubGlobal('fetch', async () => new Response());
    const on = { '*': handling(() => fetch('http://127.0.0.1:9')) };

    const result = await testSchedules({
      calls: 'fail',
      receiver: () => testReceiver({ sources: defineSources({ shop: { provider: standardWebhooks(), on } }) }),
      events: [{ source: 'shop', body: { type: 'updated' }, occur }],
      check: () => true,
    });

    expect(result).toEqual({ schedules: PLAIN + 4, isSample: false });
  });
});

describe('a failure', () => {
  it.each([
    ['fetch', async () => viaMockedFetch()],
    ['node:http', viaNodeHttp],
  ])('through %s repeats 20 times for its path if it is a status, and not if it is a reset', async (_name, connect) => {
    const api = await connect();
    const runs: string[] = [];
    const rule = handling(async () => {
      const errors: unknown[] = [];
      const note = (error: { status?: number; code?: string; cause?: { code: string } }) =>
        void errors.push(error.status ?? error.code ?? error.cause?.code);
      while ((await api('/pay', 'paid').catch(note)) === undefined) await api('/other');
      if (errors.length > 0) runs.push(`${errors.length} × ${errors[0]}, ${entriesOf('/pay').length} sent`);
    });

    await schedulesOf({ rule, calls: 'fail' });

    expect(runs).toEqual(['21 × 503, 1 sent', '1 × ECONNRESET, 1 sent', '21 × 504, 22 sent', '1 × ECONNRESET, 2 sent']);
  });

  it('has a JSON body that SDKs read as an error', async () => {
    viaMockedFetch();
    const bodies: unknown[] = [];
    const rule = handling(async () => {
      const response = await fetch('http://127.0.0.1:9');
      if (!response.ok) bodies.push(await response.json());
    });

    await schedulesOf({ rule, calls: 'fail' });

    expect(bodies).toMatchObject([0, 1].map(() => ({ ok: false, error: { message: expect.any(String) } })));
  });

  it('fails the test even with strictSteps: false, which only a crash needs', async () => {
    const api = viaMockedFetch();
    const rule: Program['rule'] = {
      handle: async (_event, work) => void (await work.step('pay', () => api('/pay', ''))),
    };
    const program = { rule, strictSteps: false, check: () => entriesOf('/pay').length === 1 };

    expect((await schedulesOf({ ...program, calls: 'pause' })).warnings).toHaveLength(1);
    await expect(schedulesOf({ ...program, calls: 'fail' })).rejects.toThrow('gets a 504');
  });

  it("is retried only after the run's other calls have ended, and those that follow them", async () => {
    const api = viaMockedFetch((url) => url.includes('/slow') && sleep(5));
    const postOnce = async (path: string) => (await api(path)) || api(path, 'posted');
    const rule = handling(() => Promise.all([postOnce('/fast'), postOnce('/slow')]));

    await schedulesOf({ rule, calls: 'fail', check: () => expect(entriesOf('/slow')).toEqual(['posted']) });
  });

  it('is retried after a second if another call never ends', async () => {
    const api = viaMockedFetch((url) => url.includes('/hang') && new Promise(() => {}));
    let failures = 0;
    const rule = handling(() =>
      api('/plan').catch((error) => {
        if (failures++ === 0) void api('/hang');
        throw error;
      }),
    );

    await schedulesOf({ rule, calls: 'fail', check: ({ parked }) => parked.length === 0 });

    expect(failures).toBe(4);
  });

  it('fires no timer early', async () => {
    const api = viaMockedFetch();
    const alert = vi.fn();
    const rule = handling(() =>
      api('/plan').catch(async () => {
        const watchdog = setTimeout(alert, 600_000);
        await sleep(1);
        clearTimeout(watchdog);
      }),
    );

    await schedulesOf({ rule, calls: 'fail' });

    expect(alert).not.toHaveBeenCalled();
  });
});

describe('unchecked', () => {
  it('lists a hold that ended because the next event stalled', async () => {
    const api = viaMockedFetch();
    let running: Promise<unknown> | undefined;
    let waits = 0;
    const rule = handling(async () => {
      // This mutex works only once, because each stall takes a second.
      if (running !== undefined && waits++ === 0) await running;
      running = api('/plan');
      await running;
      running = undefined;
    });

    const { unchecked } = await schedulesOf({ rule, plans, calls: 'pause' });

    expect(unchecked).toEqual([expect.stringContaining('A race at a call was not checked')]);
  });

  it('is not needed for a fake that takes 150 ms', async () => {
    // Only the event that overtakes is slow, so that the other schedules stay quick.
    let running = 0;
    const api = viaMockedFetch(() => running > 1 && sleep(150));
    const rule = handling(async () => {
      running += 1;
      await copy(api)().finally(() => (running -= 1));
    });

    await expect(schedulesOf({ rule, plans, calls: 'pause', check: isCopied })).rejects.toThrow(
      /is held after its call/,
    );
  });

  it('lists a request of a client that stored fetch, unless calls are ignored', async () => {
    const origin = await serveApi();
    const [stored, current] = [fetchFrom(origin, fetch), fetchFrom(origin)];
    const run = (api: Client, more: Partial<Program>) => schedulesOf({ rule: handling(() => api('/plan')), ...more });

    expect((await run(stored, { calls: 'pause' })).unchecked).toEqual([expect.stringContaining('stored fetch')]);
    expect(await run(stored, { calls: 'ignore' })).toEqual({ schedules: PLAIN, isSample: false });
    expect(await run(current, { calls: 'fail' })).toEqual({ schedules: PLAIN + 4, isSample: false });
  });

  it('lists a call that only the first schedule makes, and prints that', async () => {
    const api = viaMockedFetch();
    let token: string | undefined;
    const rule = handling(async () => {
      token ??= await api('/token');
      await api('/plan', token);
    });

    const { unchecked } = await schedulesOf({ rule, calls: 'fail' });

    expect(unchecked).toEqual([expect.stringContaining('cached token')]);
    expect(printed).toEqual([[`testSchedules: ${unchecked?.[0]}`]]);
  });

  it('lists a request over HTTP/2', async () => {
    const server = createServer((_request, response) => response.end());
    const session = connect(`http://127.0.0.1:${await listenOnLoopback(server as never, 0)}`);
    onTestFinished(() => void session.close(() => server.close()));

    const rule = handling(() => once(session.request().end().resume(), 'close'));

    expect((await schedulesOf({ rule, calls: 'pause' })).unchecked).toEqual([expect.stringContaining('HTTP/2')]);
  });
});

describe('a sample', () => {
  /** A program with `count` calls. `seen` counts the schedules in which a call failed, and the others. */
  function calling(count: number) {
    const api = viaMockedFetch();
    const seen = { failed: 0, others: 0 };
    const rule: Program['rule'] = {
      async handle(_event, work) {
        for (const name of ['a', 'b']) await work.step(name, async () => {});
        for (let n = 0; n < count; n += 1) await api('/plan');
      },
    };
    const check: Program['check'] = ({ outcomes }) => {
      seen[outcomes.some(({ error }) => /^(status|fetch failed)/.test(error?.message ?? '')) ? 'failed' : 'others'] +=
        1;
    };
    return { seen, program: { rule, check, calls: 'fail' } as const };
  }

  it('includes every schedule that is not about calls, if those need at most half of its room', async () => {
    const { seen, program } = calling(20);

    expect(await schedulesOf({ ...program, maxSchedules: 11 })).toEqual({ schedules: 11, isSample: true });
    expect(seen).toEqual({ others: PLAIN + 2, failed: 5 });
  });

  it('draws from the crashes of steps too, if they need more', async () => {
    const { seen, program } = calling(20);

    await schedulesOf({ ...program, maxSchedules: 10 });

    expect(seen.others).toBeLessThan(PLAIN + 2);
  });

  it.each([
    ['fail', 400],
    ['pause', 400],
    ['ignore', 200],
  ] as const)('with %s has at most %i schedules by default', async (calls, size) => {
    const api = viaMockedFetch();
    const rule: Program['rule'] = {
      async handle(_event, work) {
        for (let n = 0; n < 33; n += 1) await work.step(`step-${n}`, () => api('/plan'));
      },
    };
    // The size is printed before the sample runs, so the test can stop there.
    const check = () => printed.length === 0;

    await expect(schedulesOf({ rule, plans, calls, check })).rejects.toThrow();

    expect(printed).toEqual([[expect.stringContaining(`a sample of ${size} of`)]]);
  });
});

describe('the global fetch', () => {
  it('is the mock itself during check, and keeps its members during a handler', async () => {
    const api = viaMockedFetch();
    const mock = fetch;
    const rule = handling(async () => {
      await api('/plan');
      expect(vi.mocked(fetch).mock.lastCall).toEqual([expect.stringContaining('/plan'), expect.any(Object)]);
    });

    await schedulesOf({ rule, calls: 'pause', check: ({ parked }) => fetch === mock && parked.length === 0 });
  });

  const stub = () => vi.stubGlobal('fetch', async () => new Response());

  it.each([
    ['at once', stub],
    ['after an await', () => Promise.resolve().then(stub)],
  ])('is not left wrapped by a mock that occur installs %s and check restores', async (_name, occur) => {
    const before = fetch;
    const on = { '*': handling(async () => {}) };

    await testSchedules({
      receiver: () => testReceiver({ sources: defineSources({ shop: { provider: standardWebhooks(), on } }) }),
      events: [{}, { occur }].map((more) => ({ source: 'shop', body: { type: 'updated' }, ...more })),
      check: () => void vi.unstubAllGlobals(),
      maxSchedules: 2,
    });

    expect(fetch).toBe(before);
  });

  it('is restored after tests that overlap, and after errors', async () => {
    const rule = { handle: copy(viaMockedFetch()) };
    const before = fetch;
    const unknownTable: Program['rule'] = {
      handle: async (_event, work) => work.write({ Put: { TableName: 'unknown', Item: { id: 'a' } } }),
    };

    const results = await Promise.allSettled([
      schedulesOf({ rule, calls: 'fail' }),
      schedulesOf({ rule, calls: 'pause', check: () => false }),
      schedulesOf({ rule: unknownTable, calls: 'pause' }),
    ]);

    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
    expect(fetch).toBe(before);
  });
});

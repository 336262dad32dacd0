import { describe, expect, it } from 'vitest';
import { days, hours, plus, toIso } from '../../../lambda/core/time.ts';
import { createSweepFunction } from '../../../lambda/entry/outbox-functions.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { createManualClock, T0 } from '../../support/manual-clock.ts';
import type { Call, CommandName } from '../../support/memory-dynamodb/interception.ts';
import { createMemoryQueues } from '../../support/memory-queues.ts';
import { sdkError } from '../../support/protocol.ts';

const id = 'rate:#windows';

describe.each(dynamoStages)('the window record on %s', (_name, createStage) => {
  async function aSweep() {
    const stage = await createStage();
    const clock = createManualClock();
    const queues = createMemoryQueues(clock);
    const warnings: unknown[] = [];
    const telemetry = {
      messageSent() {},
      messageNotSent() {},
      swept() {},
      warn: (...line: unknown[]) => void warnings.push(line),
    };
    const { dedupWindowDays: _, ...config } = CONFIG;
    return {
      stage,
      clock,
      queues,
      warnings,
      record: async () => (await stage.items('inbox')).find((item) => item['id'] === id),
      putRow: (key: string, ageMs: number, windowDays?: number) =>
        stage.put('inbox', {
          id: key,
          processedAt: toIso(plus(clock.now(), -ageMs)),
          ...(windowDays && { expiresAt: Math.ceil((clock.now() - ageMs + days(windowDays)) / 1000) }),
        }),
      /** Returns the run's requests to the inbox. */
      async sweep(dedupWindowDays: number | 'forever', denied?: CommandName): Promise<readonly Call[]> {
        const calls: Call[] = [];
        stage.intercept((call) => {
          if (Object(call.input).TableName !== TABLES.inbox) return undefined;
          calls.push(call);
          return call.name === denied ? { before: sdkError('AccessDeniedException') } : undefined;
        });
        const parts = { dynamodb: stage.client, sqs: queues.client, clock, telemetry };
        const invocation = { endsAt: plus(clock.now(), 50_000), signal: new AbortController().signal };
        await createSweepFunction({ ...config, dedupWindowDays }, parts)({}, invocation);
        stage.intercept(undefined);
        return calls;
      },
    };
  }

  it('says when each window was first and last in force', async () => {
    const { sweep, clock, record } = await aSweep();

    for (const window of [14, 35, 14, 'forever'] as const) {
      await sweep(window);
      clock.advance(1);
    }

    expect(await record()).toEqual({
      id,
      from14: T0,
      until14: T0 + 2,
      from35: T0 + 1,
      until35: T0 + 1,
      sweptAtMs: T0 + 3,
    });
  });

  it('costs one update, and one scan more once it is an hour stale', async () => {
    const { sweep, clock } = await aSweep();
    const update = { name: 'UpdateItemCommand' };
    await sweep(14);

    clock.advance(hours(1) - 1);
    expect(await sweep(14)).toMatchObject([update]);
    clock.advance(hours(1));
    expect(await sweep(14)).toMatchObject([
      update,
      { input: { Limit: 1000, ProjectionExpression: 'id, processedAt, expiresAt' } },
      update,
    ]);
  });

  it.each([1, 14])('gets the shortest window of existing rows, %i days, with an unknown start', async (n) => {
    const { sweep, putRow, record } = await aSweep();
    await putRow('shop#a', 60_000, n);
    await putRow('shop#b', days(3), 20);
    await putRow('shop#c', days(3));

    await sweep('forever');

    expect(await record()).toEqual({ id, [`from${n}`]: 0, [`until${n}`]: T0, sweptAtMs: T0 });
  });

  it.each([
    [hours(1) - 1, T0 - hours(1) + 1],
    [hours(1), 0],
  ])('in an inbox whose first row is %i ms old, starts at %i', async (ageMs, from14) => {
    const { sweep, putRow, record } = await aSweep();
    await putRow('shop#a', ageMs, 14);

    await sweep(14);

    expect(await record()).toMatchObject({ from14 });
  });

  it("infers nothing from the self-test's rows", async () => {
    const { sweep, putRow, record } = await aSweep();
    for (const key of ['doctor:#a', 'outbox:#doctor:#a#1']) await putRow(key, hours(5), 1);

    await sweep(14);

    expect(await record()).toEqual({ id, from14: T0, until14: T0, sweptAtMs: T0 });
  });

  it.each([
    ['an unfinished row', { id: 'shop#claimed', expiresAt: T0 / 1000 }],
    ['a rate limit', { id: 'rate:shop#1#a', expiresAt: T0 / 1000 }],
    ['a stale record', { id, sweptAtMs: 1 }],
  ])('infers no window from %s, but does not take the inbox for a new one', async (_what, item) => {
    const { sweep, putRow, record, stage } = await aSweep();
    await stage.put('inbox', item);
    await putRow('shop#a', 60_000, 14);

    await sweep(14);

    expect(await record()).toEqual({ id, from14: 0, until14: T0, sweptAtMs: T0 });
  });

  it('gets the current window while the scan fails, and the sample afterward', async () => {
    const { sweep, putRow, record } = await aSweep();
    await putRow('shop#a', days(3), 14);

    await sweep(35, 'ScanCommand');
    expect(await record()).toEqual({ id, from35: 0, until35: T0 });
    await sweep(35);
    expect(await record()).toMatchObject({ until14: T0, sweptAtMs: T0 });
  });

  it.each([
    [14, 'UpdateItemCommand'],
    [14, 'ScanCommand'],
    ['forever', 'ScanCommand'],
  ] as const)('under the window %s, a denied %s logs a warning and delays no message', async (window, denied) => {
    const { sweep, stage, queues, warnings } = await aSweep();
    await stage.put('outbox', {
      id: 'shop#a#1',
      topic: 'receipt',
      payload: '{}',
      createdAtMs: 1,
      dueAtMs: 1,
      state: 'new',
      attempts: 0,
    });

    await sweep(window, denied);

    expect(queues.messages(CONFIG.outboxQueueUrl)).toHaveLength(1);
    expect(warnings).toMatchObject([['the dedup window could not be recorded', { reason: 'STORE_MISCONFIGURED' }]]);
  });
});

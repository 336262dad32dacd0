import { AsyncLocalStorage } from 'node:async_hooks';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { SourceRule } from '../../../lambda/core/handler/handler.ts';
import type { Hooks, Outcome } from '../../../lambda/core/handler/hooks.ts';
import { reportOutcomes } from '../../../lambda/process/handler/hooks.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol, credit } from '../../support/protocol.ts';

const BOOM = new Error('boom');

async function run(rule: SourceRule<never>, onOutcome?: Hooks['onOutcome']) {
  const { process, clock, stage } = createProtocol(await createMemoryStage());
  const event = anEvent();
  const outcome = await process(event, rule);
  const warnings: string[] = [];
  const telemetry = { warn: (message: string) => void warnings.push(message) };
  await reportOutcomes({ clock, telemetry }, onOutcome, [{ event, outcome }], { endsAt: clock.now() });
  return { outcome, warnings, stage };
}

describe('the around hook', () => {
  it('passes its async context to the handler and cannot drop the result', async () => {
    const trace = new AsyncLocalStorage<string>();

    const { stage } = await run({
      around: (event, next) => void trace.run(event.id, next),
      handle: async () => ({ trace: trace.getStore() }),
    });

    expect(await stage.items('inbox')).toMatchObject([{ result: { trace: 'evt_1' } }]);
  });

  it('cannot suppress an error of the handler', async () => {
    const { outcome } = await run({
      around: (_event, next) => next().catch(() => {}),
      handle: () => Promise.reject(BOOM),
    });

    expect(outcome).toMatchObject({ kind: 'failed', error: { message: 'boom' } });
  });

  it.each<[string, Hooks['around'], string, number]>([
    ['never calls next', () => {}, 'parked', 0],
    ['calls next twice', (_event, next) => next().then(next), 'processed', 1],
    ['throws after next', (_event, next) => next().then(() => Promise.reject(BOOM)), 'failed', 0],
  ])('that %s never commits twice or reports a false success', async (_case, around, kind, messages) => {
    const { outcome, stage } = await run({ around, handle: credit() });

    expect([outcome.kind, (await stage.items('outbox')).length]).toEqual([kind, messages]);
  });
});

describe('the onOutcome hook', () => {
  const ConditionCheck = {
    TableName: TABLES.accounts,
    Key: { accountId: 'a' },
    ConditionExpression: 'attribute_exists(a)',
  };

  it.each<[string, SourceRule<never>, object]>([
    ['a success', { handle: credit() }, { kind: 'processed', attempt: 1, error: undefined }],
    ['a handler error', { handle: () => Promise.reject(BOOM) }, { error: expect.toSatisfy((error) => error === BOOM) }],
    ['a schema failure', { handle: credit(), schema: v.never() }, { reason: 'permanent', error: { issues: [{}] } }],
    [
      'a commit failure',
      { handle: async (_event, work) => work.write({ ConditionCheck }) },
      { error: { key: { accountId: 'a' } } },
    ],
  ])('receives %s', async (_case, rule, expected) => {
    const seen: Outcome[] = [];

    await run(rule, (_event, outcome) => seen.push(outcome));

    expect(seen).toMatchObject([expected]);
  });

  it.each([
    ['failed', () => Promise.reject(BOOM)],
    ['timed out', () => new Promise(() => {})],
  ])('causes only a warning when it %s', async (what, hook) => {
    expect((await run({ handle: credit() }, hook)).warnings).toEqual([`the onOutcome hook ${what}`]);
  });
});

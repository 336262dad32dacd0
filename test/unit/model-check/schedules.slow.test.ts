import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BUCKET_PREFIX } from '../../../lambda/core/queue/rate-bucket.ts';
import { messagesIn } from '../../support/memory-sqs/queues.ts';
import type { ActorContext } from '../../tools/model-check/actor.ts';
import type { Write } from '../../tools/model-check/guards.ts';

// Node.js loads the model checker directly, as in `npm run schedules`. Vitest would transform every module and turn each
// use of an import into a getter call, which slows this CPU-bound test. All of the checker's modules must be loaded the
// same way, because they share the running actor.
const require = createRequire(import.meta.url);
const {
  explore,
  playRandomHistory,
}: typeof import('../../tools/model-check/explore.ts') = require('../../tools/model-check/explore.ts');
const {
  eachWrite,
  GUARDS,
}: typeof import('../../tools/model-check/guards.ts') = require('../../tools/model-check/guards.ts');
const { fifoConfig }: typeof import('../../tools/model-check/roles.ts') = require('../../tools/model-check/roles.ts');
const {
  CROWD,
  FIFO_BATCH,
  lateVersion,
  SCENARIOS,
}: typeof import('../../tools/model-check/scenarios.ts') = require('../../tools/model-check/scenarios.ts');

/** The maximum number of histories to run per scenario. `npm run schedules` runs them all. */
const MAX_PLAYED = 800;

const { stackTraceLimit } = Error;

describe('the model checker', () => {
  // The tests create thousands of expected errors, so skip the cost of their stack traces.
  beforeAll(() => {
    Error.stackTraceLimit = 0;
  });
  afterAll(() => {
    Error.stackTraceLimit = stackTraceLimit;
  });

  let sum = 0;
  it.each(SCENARIOS.map((scenario) => [scenario.name, scenario] as const))(
    'finds no violation in the scenario: %s',
    async (_name, scenario) => {
      const { found, histories } = await explore(scenario, { most: MAX_PLAYED });

      expect(found).toBeUndefined();
      sum += histories;
    },
  );

  it('covers more than 50,000 histories', () => {
    expect(sum).toBeGreaterThan(50_000);
  });

  it('counts the same number of histories with and without memoization', async () => {
    const scenario = SCENARIOS.find(({ name }) => name === 'three deliveries');
    if (scenario === undefined) throw new Error('no such scenario');

    const [counted, played] = [await explore(scenario), await explore(scenario, { remember: false })];

    expect(played.histories).toBe(played.played);
    expect(counted.histories).toBe(played.histories);
    expect(counted.played).toBeLessThan(played.played);
  });

  it('gives a consumer two messages of one FIFO group in one batch', async () => {
    const batches: (string | undefined)[][] = [];
    const roles = FIFO_BATCH.roles.map((role) => ({
      ...role,
      act(context: ActorContext) {
        const before = messagesIn(context, fifoConfig.outboxQueueUrl);
        // A consumer receives its batch as soon as it starts.
        const done = role.act(context);
        const received = messagesIn(context, fifoConfig.outboxQueueUrl).filter((message) => !before.includes(message));
        batches.push(received.map(({ groupId }) => groupId));
        return done;
      },
    }));

    await explore({ ...FIFO_BATCH, roles, faults: 0 }, { most: 1 });

    const group = batches[0]?.[0];
    expect(group).toBeDefined();
    expect(batches).toEqual([[group, group]]);
  });

  it('finds no violation in 20 random histories with many concurrent actors', async () => {
    const seed = '1';
    for (let n = 0; n < 20; n += 1)
      expect(await playRandomHistory(CROWD, `${seed}+${n}`), `--seed ${seed}+${n}`).toEqual([]);
  });

  it.each(Object.entries(GUARDS))(
    'finds a violation when a guard is removed (%s)',
    async (_name, { without, scenario: name, fault, found: expected }) => {
      const scenario = SCENARIOS.find((known) => known.name === name);
      if (scenario === undefined) throw new Error(`no scenario is named ${name}`);

      const { found } = await explore({ ...scenario, without, faults: fault === 'none' ? 0 : 1, kinds: [fault] });

      expect(found?.problems.join()).toContain(expected);
    },
  );

  it.each(['plain', 'wrapped'])(
    'finds that an older event overwrites a newer one at a %s route if the sequence is stored only after the request and a response is lost',
    async (route) => {
      const scenario = lateVersion(`${route}, advancing late`);

      const withoutFault = await explore({ ...scenario, faults: 0 });
      const { found } = await explore({ ...scenario, kinds: ['unanswered'] });

      expect(withoutFault.found).toBeUndefined();
      expect(found?.problems.join()).toContain('order: the route saved v2,v1');
    },
  );

  it('has a guard-removal test for every write condition that the scenarios send', async () => {
    const bare = new Set<string>();
    const look = (write: Write): Write => {
      // A rate limit's bucket decides only when an event runs. Its conditions have unit tests.
      if (write.Key?.['id']?.S?.startsWith(BUCKET_PREFIX) === true) return write;
      const left = Object.values(GUARDS).reduce(
        (text, { without: { part, isMeant } }) =>
          part !== undefined && isMeant?.(write) === true ? text.replace(part, '') : text,
        write.ConditionExpression ?? '',
      );
      if (/\w/.test(left.replaceAll(/\b(AND|OR)\b/g, ''))) bare.add(`${write.TableName}: ${write.ConditionExpression}`);
      return write;
    };
    const without = { condition: (input: object) => eachWrite(input, look) };
    for (const scenario of SCENARIOS) await explore({ ...scenario, without, faults: 0 }, { most: 20 });

    expect([...bare]).toEqual([]);
  });
});

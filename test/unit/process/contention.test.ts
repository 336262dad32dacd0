import { describe, expect, it } from 'vitest';
import type { CommitResult, SendCommit } from '../../../lambda/adapters/dynamodb/send-commit.ts';
import { milliseconds, plus } from '../../../lambda/core/time.ts';
import { sendWithRetries } from '../../../lambda/process/retry-commit.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createSimulatedTime, seededRandom } from '../../support/simulated-time.ts';

const INVOCATION_MS = 10_000;

/** How long a transaction locks its items, and (below) how long DynamoDB takes to reject a conflicting one. */
const HELD_MS = 10;
const REFUSAL_MS = 5;

/** Starts `events` commits at once, each in its own invocation, that all write the same item. */
async function compete(events: number) {
  const clock = createSimulatedTime();
  const random = seededRandom(1);
  let isHeld = false;
  let sent = 0;
  const send: SendCommit = async (): Promise<CommitResult> => {
    sent += 1;
    if (isHeld) {
      await clock.sleep(milliseconds(REFUSAL_MS));
      return { kind: 'busy', reason: 'conflict' };
    }
    isHeld = true;
    await clock.sleep(milliseconds(HELD_MS));
    isHeld = false;
    return { kind: 'committed' };
  };
  const invocation = { endsAt: plus(T0, INVOCATION_MS), signal: new AbortController().signal };
  const deps = { clock, chance: { random, token: () => '' } };

  const results = await clock.run(
    Promise.all(Array.from({ length: events }, () => sendWithRetries(deps, send, invocation))),
  );

  return {
    committed: results.filter(({ response }) => response.kind === 'committed').length,
    sentEach: sent / events,
    tookMs: clock.now() - T0,
  };
}

describe('concurrent events that write one item and cannot be queued', () => {
  it.each([
    [2, 1.5, 40],
    [10, 3, 800],
    [100, 5, 4000],
    [500, 8.5, 8000],
  ])(
    'are all applied if there are %d, with at most %d commit requests each and within %d ms',
    async (events, most, ms) => {
      const { committed, sentEach, tookMs } = await compete(events);

      expect(committed).toBe(events);
      expect(sentEach).toBeLessThanOrEqual(most);
      expect(tookMs).toBeLessThanOrEqual(ms);
    },
  );
});

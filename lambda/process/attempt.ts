/**
 * One attempt: run the handler and commit, rerunning under the same claim while other writers win the race.
 *
 * A rerun starts only after DynamoDB has definitely cancelled the commit, and sends its own commit under a new client
 * token. It reuses recorded steps and nothing else. If an earlier request may still arrive, or time runs short, the claim
 * is released instead, which fences that request.
 */
import { fullJitter } from '../core/backoff.ts';
import { copyValue } from '../core/encoding/copy-value.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import type { EventOutcome, FailureSummary } from '../core/outcome.ts';
import type { Invocation } from '../core/ports.ts';
import { between, milliseconds, seconds } from '../core/time.ts';
import { type ClaimResult, MIN_TIME_TO_CLAIM } from './claim.ts';
import { commit } from './commit.ts';
import type { EventContext } from './event-context.ts';
import { toFailure } from './handle.ts';
import type { JoinDeps } from './join.ts';
import { park, releaseClaim, retrySoon, usedUp, withdraw } from './release.ts';
import { RETRY_BASE } from './retry-write.ts';
import { type RunDeps, runHandler } from './run-handler.ts';

export { TWIN_FORGOTTEN } from './find-twin.ts';

export interface ProcessDeps extends JoinDeps, RunDeps {}

export interface Claimed extends Extract<ClaimResult, { readonly kind: 'claimed' }> {
  /** The result of `context.onClaimed`. Await it before committing. */
  readonly recorded: Promise<void> | undefined;
  /** Set if the event may duplicate one stored under an earlier ID rule. It is then parked without running the handler. */
  readonly ambiguity?: FailureSummary | undefined;
}

/** Takes a claimed event to its outcome. A SQL handler supplies its own. */
export type Attempt = typeof attempt;

/** Reruns for `onConditionFailed: 'rerun'`. Unlike a read guard, the handler's own condition may never hold. */
const MAX_CONDITION_RERUNS = 10;

/** Spreads dozens of competing events without leaving the item idle for long. */
const LONGEST_WAIT = seconds(1);

/** A worker has minutes, but other messages wait behind this one. */
const LONGEST_RERUNNING = seconds(10);

/** Runs the handler for a claimed event and commits to DynamoDB. */
export async function attempt(
  deps: ProcessDeps,
  rule: SourceRule<never>,
  claimed: Claimed,
  context: EventContext,
  invocation: Invocation,
): Promise<EventOutcome> {
  let { claim } = claimed;
  if (claimed.ambiguity !== undefined)
    return await park(deps, claim, context, invocation, 'ambiguous-id', claimed.ambiguity);
  if (between(deps.clock.now(), invocation.endsAt) < MIN_TIME_TO_CLAIM) {
    await withdraw(deps, claim, invocation, new Error('too little time was left after the claim'));
    return { kind: 'too-little-time' };
  }
  if (claim.attempts > deps.maxAttempts) return await park(deps, claim, context, invocation, ...usedUp(claim));

  const budget = Math.min(LONGEST_RERUNNING, (context.deadline ?? Number.POSITIVE_INFINITY) / 2);
  const rerunUntil = Math.min(deps.clock.now() + budget, invocation.endsAt - MIN_TIME_TO_CLAIM);
  const originalBody = copyValue(claim.event.body);
  let conditionFailures = 0;
  for (let reruns = 0; ; reruns += 1) {
    const fromLapsed = claimed.fromLapsed && reruns === 0;
    const run = await runHandler(deps, rule, { claim, fromLapsed, recorded: claimed.recorded }, context, invocation);
    if (run.kind !== 'done') return run;

    const requestToken = reruns === 0 ? claim.token : deps.chance.token();
    const ended = await commit(deps, claim, context, invocation, { ...run, requestToken }, run.measures);
    if (ended.kind !== 'cancelled') return ended;

    const { ownCondition, isDefinite } = ended;
    if (ownCondition !== undefined) conditionFailures += 1;
    const mayRerun = isDefinite && conditionFailures <= (rule.onConditionFailed === 'rerun' ? MAX_CONDITION_RERUNS : 0);
    // Runs collide for as long as one takes, so a slow handler needs longer waits.
    const base = milliseconds(Math.max(RETRY_BASE, run.measures.handler));
    const wait = fullJitter(2 * reruns, base, LONGEST_WAIT, deps.chance.random());
    if (!mayRerun || deps.clock.now() + wait + run.measures.handler > rerunUntil) {
      const failure =
        ownCondition === undefined
          ? retrySoon('ReadConflict', 'another writer changed an item read with work.get')
          : toFailure(ownCondition);
      return await releaseClaim(deps, claim, context, invocation, failure);
    }
    await deps.clock.sleep(wait);
    claim = { ...claim, steps: run.steps.recorded(), event: { ...claim.event, body: copyValue(originalBody) } };
  }
}

/**
 * Decides whether a claimed event's handler may run. The first attempt of an ordinary event passes every check.
 *
 * It looks for an earlier commit before any check that can park the event, because an applied event must be marked as
 * processed whatever its row says.
 */

import type { Claim } from '../core/inbox/claim.ts';
import { between } from '../core/time.ts';
import { forgetAcceptedFailures } from './accepted-failures.ts';
import { MIN_TIME_TO_CLAIM } from './claim.ts';
import { checkUnknownCommit, REASONS_NOT_TO_RUN } from './reasons-not-to-run.ts';
import { exhaustedAttempts } from './release.ts';
import { hasAttemptLeft } from './retry-limit.ts';
import type { Attempt, Running, Store } from './store.ts';
import type { Verdict } from './verdict.ts';

/** Returns a verdict if the handler must not run. */
export async function checkBeforeRun(store: Store, attempt: Running): Promise<Verdict | undefined> {
  const verdict = await findReasonNotToRun(store, attempt);
  if (mayUseOperatorDecision(verdict) && !(await forgetAcceptedFailures(attempt))) return { kind: 'claim-lost' };
  return verdict;
}

async function findReasonNotToRun(store: Store, attempt: Attempt): Promise<Verdict | undefined> {
  const { deps, claim, invocation } = attempt;
  if (between(deps.clock.now(), invocation.endsAt) < MIN_TIME_TO_CLAIM) {
    const error = new Error('too little time was left after the claim');
    return { kind: 'withdraw', error, outcome: { kind: 'too-little-time' } };
  }
  const unknown = checkUnknownCommit(store, attempt);
  if (unknown !== undefined) return unknown;
  const earlier = claim.isNew ? undefined : await store.findEarlierCommit(attempt);
  if (earlier !== undefined) return earlier;
  if (isOvertakenPlaceholder(claim)) return { kind: 'stale', conflicts: [] };
  for (const reasonNotToRun of REASONS_NOT_TO_RUN) {
    const verdict = await reasonNotToRun(attempt);
    if (verdict !== undefined) return verdict;
  }
  if (hasAttemptLeft(claim, attempt.context, deps.maxAttempts)) return undefined;
  const [reason, error] = exhaustedAttempts(claim);
  return { kind: 'park', reason, error };
}

/** Example: WhatsApp's placeholder fails, and the real message arrives with its ID. A retry must not apply the placeholder last. */
const isOvertakenPlaceholder = ({ isShared, event }: Claim): boolean =>
  isShared === true && event.fingerprint?.isPlaceholder === true;

/**
 * Whether to act on a redrive's `--process-unconfirmed`, which lets a doubtful call run again. Without that flag, nothing
 * happens. The decision is used if the handler runs, and also if the event is parked for another call.
 *
 * Example: the operator accepts the call `charge`, and the event is then parked for `mail`.
 * If the first decision were not used now, the two parks would take turns forever.
 */
const mayUseOperatorDecision = (verdict: Verdict | undefined): boolean =>
  verdict === undefined || (verdict.kind === 'park' && verdict.reason === 'unconfirmed');

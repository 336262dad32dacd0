/** Stops an attempt that could repeat a step's call which has acted. */

import { quoting } from '../core/failure-kind.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import { ANY_STEP, firstOpenCall, mayHaveActed, outlastsKey } from '../core/inbox/open-calls.ts';
import type { Unconfirmed } from '../core/inbox/row-notes.ts';
import { type EpochMs, toIso } from '../core/time.ts';
import type { Attempt } from './store.ts';
import type { Rerun, Stop, Verdict } from './verdict.ts';

/** Keeps the message short. Further calls park the event again. */
const MAX_NAMED_STEPS = 10;

/** Ends the message of a park with the error that it replaces. */
export const lastNoted = ({ claim: { lastError } }: Attempt): string =>
  lastError === undefined ? '' : `. Last noted: ${lastError.name}: ${lastError.message}`;

const parkUnconfirmed = (calls: Unconfirmed): Stop => ({
  kind: 'park',
  reason: 'unconfirmed',
  ...calls,
  isUncounted: true,
});

/** Parks an event or message whose open call may be older than its idempotency key; see `core/inbox/open-calls.ts`. */
export function checkKeyAge(attempt: Attempt): Stop | undefined {
  const { deps, claim } = attempt;
  const unchecked = [...(claim.openCalls ?? [])].filter(([step]) => claim.confirmedSteps?.includes(step) !== true);
  const calls = findOldCalls(new Map(unchecked), deps.clock.now());
  return calls && parkUnconfirmed(calls);
}

/** Parks a run that has failed because `trackCall` kept a step from starting, whatever error the handler made of that. */
export function checkStoppedCall(attempt: Attempt, { kind }: Verdict | Rerun): Stop | undefined {
  const doubt = attempt.claim.namedCalls?.doubt;
  if (doubt !== undefined && ['retry-later', 'failed', 'permanent'].includes(kind)) return parkUnconfirmed(doubt);
  return kind === 'retry-later' ? checkKeyAge(attempt) : undefined;
}

/** Describes the open calls, if the first may be older than its idempotency key. */
export function findOldCalls(openCalls: InboxRow['openCalls'], now: EpochMs): Unconfirmed | undefined {
  const [, calledAt] = firstOpenCall(openCalls) ?? [];
  if (calledAt === undefined || !outlastsKey(calledAt, now)) return undefined;
  const steps = [...(openCalls ?? [])]
    .toSorted(([, a], [, b]) => a - b)
    .flatMap(([step]) => (step === ANY_STEP ? [] : step))
    .slice(0, MAX_NAMED_STEPS);
  const message = `${mayHaveActed(steps, 'own')} ${toIso(calledAt)}, and the API may have forgotten its idempotency key. Check the API. If the call acted, finish the work by hand and discard this. If it did not, or only reads, run dlq redrive --process-unconfirmed, which repeats the call`;
  return { error: { name: 'Unconfirmed', message }, steps };
}

/** Parks an event or message again if a step's failure has parked it, because that call may have acted. */
export function checkRefusedStep(attempt: Attempt): Stop | undefined {
  const { lastError, notes } = attempt.claim;
  if (notes.awaitsRedrive !== true) return undefined;
  if (lastError?.name === 'Permanent') return { kind: 'park', reason: 'permanent', error: lastError };
  const message = `a step's failure was permanent, so only a redrive makes its call again. First check whether the call acted${lastNoted(attempt)}`;
  return { kind: 'park', reason: 'permanent', error: { name: 'Permanent', message, ...quoting(lastError) } };
}

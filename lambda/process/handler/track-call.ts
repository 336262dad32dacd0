/** Notes on the claim what a later attempt must know about a step's call. `check-calls.ts` acts on it. */
import { isPermanent, RetryLater } from '../../core/handler/handler-errors.ts';
import type { Claim } from '../../core/inbox/claim.ts';
import { ANY_STEP, outlastsKey } from '../../core/inbox/open-calls.ts';
import type { Clock } from '../../core/ports.ts';
import type { DurationMs } from '../../core/time.ts';
import { hadNoEffect } from './had-no-effect.ts';

export interface CallDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly retryFor?: DurationMs | undefined;
}

interface TrackedCall {
  start(): void;
  fail(error: unknown): void;
}

/**
 * @param reliesOnKey Whether only its idempotency key keeps the call from acting twice.
 * @throws RetryLater if an attempt that crashed may have made the call too long ago. The event is then parked.
 */
export function trackCall(
  { clock, retryFor }: CallDeps,
  { openCalls, refusedSteps }: Claim,
  step: string,
  reliesOnKey: boolean,
): TrackedCall {
  const isNew = reliesOnKey && openCalls?.has(step) === false;
  const crashedAt = isNew ? openCalls.get(ANY_STEP) : undefined;
  if (crashedAt !== undefined) {
    openCalls?.set(step, crashedAt);
    if (outlastsKey(retryFor, crashedAt, clock.now()))
      throw new RetryLater(1, `step ${step} may have acted before a crash, and its idempotency key may have expired`);
  }
  const isFirstUse = isNew && crashedAt === undefined;
  return {
    start() {
      if (isFirstUse) openCalls.set(step, clock.now());
    },
    fail(error) {
      if (isPermanent(error)) refusedSteps?.add(step);
      if (isFirstUse && hadNoEffect(error)) openCalls.delete(step);
    },
  };
}

import { CLOCK_SKEW, type ForwardedAttempt } from '../../core/forward/forward-header.ts';
import { plus } from '../../core/time.ts';
import { transact } from '../transaction/retry.ts';
import type { RouteDeps } from './apply-once.ts';
import { misconfigured, respond } from './responses.ts';

/** Inserts a record as an event would, and rolls back. The route does not run. @throws As an event's transaction does. */
export const answerProbe = (deps: RouteDeps, probe: ForwardedAttempt): Promise<Response> =>
  transact(deps, plus(probe.deadline, CLOCK_SKEW), async ({ store, isAmbient }) => {
    if (!isAmbient) return { end: 'rollback', value: misconfigured(deps.log, 'not-ambient') };
    // With one key, concurrent probes would wait for each other.
    await store.insertRecord({ key: `${probe.key}${deps.chance.token()}`, generation: 0 }, probe.recordExpiresAt);
    return { end: 'rollback', value: respond({ kind: 'ready' }) };
  });

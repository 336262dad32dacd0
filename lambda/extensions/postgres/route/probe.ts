import { plus } from '../../../core/time.ts';
import { CLOCK_SKEW, type ForwardedAttempt } from '../../forward/protocol/forward-header.ts';
import { transact } from '../transaction/retry.ts';
import type { RouteDeps } from './apply-once.ts';
import { misconfigured, respond } from './responses.ts';

/**
 * Responds to a probe: inserts a record as an event would, and rolls back. The route does not run.
 *
 * @throws The same errors as an event's transaction.
 */
export const respondToProbe = (deps: RouteDeps, probe: ForwardedAttempt): Promise<Response> =>
  transact(deps, plus(probe.deadline, CLOCK_SKEW), async ({ store, isAmbient }) => {
    if (!isAmbient) return { end: 'rollback', value: misconfigured(deps.log, 'not-ambient') };
    // Each probe uses a random key, because concurrent probes would otherwise wait for each other's row lock.
    await store.insertRecord({ key: `${probe.key}${deps.chance.token()}`, generation: 0 }, probe.recordExpiresAt);
    return { end: 'rollback', value: respond({ kind: 'ready' }) };
  });

/**
 * The store of a forwarded event: the route commits, and its 2xx response lets the driver mark the event as processed.
 *
 * If the response is lost, or the worker crashes before marking the event, the request is repeated with the same
 * generation and `Idempotency-Key`. `db.route` then finds its record of the event, whereas a plain route runs again. A
 * route cannot check the claim token. Instead, `db.route` rejects a late request by its signed deadline, and a request
 * whose lock another event has since taken by the lock's epoch.
 */

import { POSSIBLY_APPLIED } from '../../core/handler/sql-handler.ts';
import type { RunResult, Store } from '../../process/store.ts';
import { advanceOrder } from './advance-order.ts';
import { callRoute } from './call-route.ts';
import { checkRoute } from './check-route.ts';
import { insideHook } from './inside-hook.ts';
import { mayBePruned } from './protocol/record-life.ts';
import type { ForwardDeps, Target } from './target.ts';

const PRUNED =
  'The event was first forwarded about 30 days ago or more, so the application may have applied it and deleted its record. Check your data, then discard it, or run `oncehook inbox clear` and redrive it.';

const isFinal = ({ verdict }: RunResult): boolean => verdict.kind === 'applied' || verdict.kind === 'park';

/** Creates the store of one forwarding rule. */
export const createForwardStore = (deps: ForwardDeps, target: Target): Store => ({
  name: 'forward',
  // The only way to ask a route about an earlier commit is to send the event again.
  findEarlierCommit: async ({ claim, deps: { clock } }) =>
    claim.notes.isUnsent !== true && mayBePruned(claim, clock.now())
      ? { kind: 'park', reason: 'possibly-applied', error: { name: POSSIBLY_APPLIED, message: PRUNED } }
      : undefined,
  checkOrder: advanceOrder,
  runOnce: (run) => insideHook(run, () => callRoute(deps, target, run), isFinal),
  checkRoute: (timeout, signal) => checkRoute(deps, target, timeout, signal),
});

/**
 * The transaction of a wrapped route, which applies a forwarded event once in the application's own process.
 *
 * Only the event's SQL record shows whether the event was applied, because the application cannot read the inbox. The
 * record commits with the route's writes, so a crash before COMMIT leaves neither, and a request that is repeated after
 * COMMIT finds the record. A concurrent request for the same event waits on the insert.
 *
 * Two checks reject delayed requests. The epoch, a counter on the `serialize` lock, rejects a request whose lock has
 * since passed to another event. The deadline rejects a request that could still be running after its record was
 * pruned.
 */

import { routeInterleaves } from '../../../core/interleave.ts';
import { epochMs, plus, toEpochSeconds } from '../../../core/time.ts';
import { CLOCK_SKEW, type ForwardedAttempt } from '../../forward/protocol/forward-header.ts';
import { minGapToReplace } from '../../forward/protocol/record-life.ts';
import { type OpenTransaction, type TransactionDeps, transact } from '../transaction/retry.ts';
import { handlerScope, type Scope } from '../transaction/scope.ts';
import { PRUNE_BATCH, type SqlStore } from '../transaction/tables.ts';
import { type Warn, warningsIn } from '../transaction/warnings.ts';
import type { RouteReport } from './report.ts';
import { misconfigured, type RouteLog, respond } from './responses.ts';

/** The dependencies of a wrapped route. */
export interface RouteDeps extends TransactionDeps {
  readonly log: RouteLog;
}

/** The start of the `output` of every record that a route wrote. Routes prune only these records. */
const OUTPUT_PREFIX = '{"messages":[],"route":1';

/**
 * Encodes a route's record. It stores the report in case the response is lost, and remains a valid output if a SQL
 * handler takes over the rule.
 */
function encodeOutput({ warnings, hasNoStatements }: RouteReport): string {
  const stored = warnings.size === 0 ? '' : `,"warnings":${JSON.stringify([...warnings])}`;
  return `${OUTPUT_PREFIX}${stored}${hasNoStatements ? ',"statements":"none"' : ''}}`;
}

const EARLY_RESPONSE_WARNING =
  'The route responded with 202, so its writes so far were committed although it may still be working. Respond only when the work is done.';

const OUT_OF_ORDER_WARNING =
  'The route has already applied a newer event for this resource, probably from another receiver. Forward ordered events from one receiver only.';

/**
 * Runs the route in a transaction, unless the event is already recorded.
 *
 * @throws the route's response if it is not a 2xx, which stops the route's remaining queries like any other error.
 */
export function applyOnce(
  deps: RouteDeps & { readonly observer: RouteReport },
  attempt: ForwardedAttempt,
  shouldPrune: boolean,
  run: (warn: Warn) => Promise<Response>,
): Promise<Response> {
  let hasRun = false;
  return transact(deps, plus(attempt.deadline, CLOCK_SKEW), async (transaction) => {
    // The route has consumed its request, so after a deadlock or serialization failure it needs a new one.
    const refusal = hasRun ? respond({ kind: 'busy' }) : await admit(deps, transaction, attempt, shouldPrune);
    if (refusal !== undefined) return { end: 'rollback', value: refusal };
    hasRun = true;
    let scope: Scope | undefined;
    const response = await transaction.runHandler(
      async () => {
        scope = handlerScope();
        const returned = await run(transaction.warn);
        if (!returned.ok) throw respond({ kind: 'rolled-back' }, returned);
        if (returned.status === 202) transaction.warn('early-response', EARLY_RESPONSE_WARNING);
        return respond({ kind: 'applied' }, returned);
      },
      routeInterleaves().at(-1)?.bind(undefined, attempt.key),
    );
    // With a user's own adapter, Oncehook cannot see the statements.
    deps.observer.hasNoStatements = scope?.isTracked === true && scope.statements.progress().settled === 0;
    const output = encodeOutput(deps.observer);
    if (await transaction.store.completeRecord(attempt, output)) return { end: 'commit', value: response };
    return { end: 'rollback', value: misconfigured(deps.log, 'incomplete-record') };
  });
}

/** Inserts the record and advances the epoch. Returns a response if the route must not run. */
async function admit(
  { log, clock, observer }: RouteDeps & { readonly observer: RouteReport },
  { store, isAmbient, warn }: OpenTransaction,
  attempt: ForwardedAttempt,
  shouldPrune: boolean,
): Promise<Response | undefined> {
  if (!isAmbient) return misconfigured(log, 'not-ambient');
  const prune = {
    output: OUTPUT_PREFIX,
    expiredBy: toEpochSeconds(epochMs(clock.now() - CLOCK_SKEW)),
    limit: PRUNE_BATCH,
  };
  const minGap = minGapToReplace(attempt);
  const record = await store.insertRecord(
    { ...attempt, minGap },
    attempt.recordExpiresAt,
    shouldPrune ? prune : undefined,
  );
  if (record !== undefined) {
    // A record of a newer generation proves that the event was applied. If this request is a replay, however, the
    // record does not prove that this replay ran.
    if (minGap === undefined && record.generation > attempt.generation) return misconfigured(log, 'newer-record');
    if (record.output === undefined) return misconfigured(log, 'incomplete-record');
    for (const warning of warningsIn(record.output)) observer.warnings.add(warning);
    observer.hasNoStatements = JSON.parse(record.output).statements === 'none';
    return respond({ kind: 'already-applied' });
  }
  if (attempt.lock === undefined) return undefined;
  const epoch = await store.advanceEpoch(attempt.lock.key, attempt.lock.epoch);
  if (epoch !== undefined) return respond({ kind: 'lower-epoch', epoch });
  if (await followsNewer(store, attempt)) warn('out-of-order', OUT_OF_ORDER_WARNING);
  return undefined;
}

/**
 * Stores an ordered event's sequence, and returns whether the last one was higher. That is only worth a warning: the
 * receiver decides the order, because only it knows of an operator's reset.
 */
async function followsNewer(store: SqlStore, attempt: ForwardedAttempt): Promise<boolean> {
  const { lock, sequence, generation } = attempt;
  if (lock === undefined || sequence === undefined) return false;
  const key = `applied:${lock.key}`;
  if ((await store.advanceSequence(key, String(generation), { sequence, tie: 'apply' })) !== 'stale') return false;
  const last = await store.readSequence(key);
  await store.setSequence(key, String(generation), sequence);
  // The last event counts only if its record would, which excludes replays and the events of earlier test runs.
  return generation - Number(last?.holder) < (minGapToReplace(attempt) ?? Number.NEGATIVE_INFINITY);
}

import type { TableReader } from '../adapters/dynamodb/table-reader.ts';
import { isOncehookError } from '../core/errors.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import type { ChangeName } from '../core/inbox/change-name.ts';
import type { Claim } from '../core/inbox/claim.ts';
import { mayBeForgotten } from '../core/inbox/dedup-window.ts';
import { isStale, sequencesOf } from '../core/inbox/sequence.ts';
import { type EventOutcome, type FailureSummary, summarise } from '../core/outcome.ts';
import type { AttemptMeasures, Invocation } from '../core/ports.ts';
import { between } from '../core/time.ts';
import { type CommitDeps, type FinishedWork, supersede } from './commit.ts';
import type { EventContext } from './event-context.ts';
import { findTwin, TWIN_FORGOTTEN, type TwinFound } from './find-twin.ts';
import { handle, toFailure } from './handle.ts';
import { createReads, findStaleRead, type StaleRead, toRecordedRead } from './reads.ts';
import { park, releaseClaim } from './release.ts';
import { retryWrite } from './retry-write.ts';
import { createSteps, type Steps } from './steps.ts';
import { createUnitOfWork, type UnitOfWork } from './unit-of-work.ts';
import type { KeysOf } from './writes.ts';

export interface RunDeps extends CommitDeps {
  readonly reader: TableReader;
  /** Names of the inbox, outbox and sequences tables. */
  readonly reservedTables: readonly string[];
  readonly keysOf: KeysOf;
}

interface Run {
  readonly claim: Claim;
  readonly fromLapsed: boolean;
  /** Awaited after the handler. */
  readonly recorded: Promise<void> | undefined;
}

interface ReadyToCommit extends FinishedWork {
  readonly kind: 'done';
  readonly steps: Steps;
  readonly measures: Pick<AttemptMeasures, 'fromLapsed' | 'handler'>;
}

/** Runs the handler once. Returns the work to commit, or ends the attempt if there is nothing to commit. */
export async function runHandler(
  deps: RunDeps,
  rule: SourceRule<never>,
  { claim, fromLapsed, recorded }: Run,
  context: EventContext,
  invocation: Invocation,
): Promise<ReadyToCommit | EventOutcome> {
  const { inbox, clock, telemetry, reader, reservedTables, keysOf } = deps;
  const retry = <T>(request: () => Promise<T>): Promise<T> => retryWrite(deps, invocation, request);
  const reads = createReads({ reader, reservedTables, retry });
  let staleRead: StaleRead | undefined;
  try {
    staleRead = await findStaleRead(reads, claim.steps);
  } catch (error) {
    return await releaseClaim(deps, claim, context, invocation, toFailure(error));
  }

  const age = { occurredAt: claim.event.occurredAt, receivedAt: claim.receivedAt };
  const isOld = context.olderThanWindow !== 'process' && mayBeForgotten(age, clock.now(), deps.window);
  const twinOf = (name: ChangeName) => retry(() => findTwin(deps, claim, name, isOld));
  const steps = createSteps(
    {
      inbox,
      clock,
      telemetry,
      retry,
      findTwin: twinOf,
      // After a stale read the handler runs only to reveal its `alsoOnce` name: a twin may have changed the value.
      isStale: async () => staleRead !== undefined || (await retry(() => isOutOfOrder(deps, claim, unit))),
      reads: () => reads.guards.map(toRecordedRead),
    },
    claim,
  );
  const unit: UnitOfWork = createUnitOfWork(claim, invocation, steps, {
    reservedTables,
    keysOf,
    reads,
    order: rule.order,
  });

  const begunAt = clock.now();
  const handled = await handle(rule, claim, unit);
  const measures = { fromLapsed, handler: between(begunAt, clock.now()) };
  if (handled.kind !== 'done') telemetry.attemptMeasured({ ...measures, commit: undefined, conflicts: 0 });
  await recorded;
  if (steps.hasLostClaim()) return { kind: 'claim-lost' };

  let twin = steps.twin();
  if (twin === undefined && unit.alsoOnce !== undefined) {
    if (handled.kind !== 'done' || staleRead !== undefined) twin = await onlyIfApplied(twinOf(unit.alsoOnce));
    // The commit takes a name that is free, but the twin of an old event may have held it.
    else if (isOld) twin = await twinOf(unit.alsoOnce);
  }
  if (twin?.kind === 'applied-as') return await supersede(deps, claim, invocation, twin.key);
  if (twin?.kind === 'forgotten') return await park(deps, claim, context, invocation, 'expired', TWIN_FORGOTTEN);
  if (staleRead !== undefined) return await park(deps, claim, context, invocation, 'stale-read', describe(staleRead));
  if (steps.isStale()) return await supersede(deps, claim, invocation);

  return handled.kind === 'done'
    ? { ...handled, unit, steps, measures }
    : await releaseClaim(deps, claim, context, invocation, handled);
}

async function isOutOfOrder({ inbox }: RunDeps, claim: Claim, { order, alsoOnce }: UnitOfWork): Promise<boolean> {
  if (order === undefined) return false;
  for (const { key, holder } of sequencesOf(claim.event, order, alsoOnce)) {
    if (isStale(await inbox.readSequence(key), order, holder)) return true;
  }
  return false;
}

/** A handler may fail because its twin was applied. Unless that is certain, its own failure stands. */
async function onlyIfApplied(lookup: Promise<TwinFound | undefined>): Promise<TwinFound | undefined> {
  try {
    const twin = await lookup;
    return twin?.kind === 'applied-as' ? twin : undefined;
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    return undefined;
  }
}

function describe({ step, read }: StaleRead): FailureSummary {
  const message = `step ${step} ran after a work.get on ${read.TableName}, and that item has since changed. Check the step's effect, then discard the event, or clear and redrive it to run the step again`;
  return summarise(Object.assign(new Error(message), { name: 'StaleRead' }));
}

/** The error of an event whose order is in doubt, and the warning for a superseded one. */
import { ORDER_TIE } from '../core/inbox/inbox-row.ts';
import { holderKeyOf, type SequenceConflict } from '../core/inbox/sequence.ts';
import { type FailureSummary, summarise } from '../core/outcome.ts';
import type { Attempt } from './store.ts';

const doubtError = (name: string, problem: string, { key, last }: SequenceConflict): FailureSummary =>
  summarise(Object.assign(new Error(`${problem}. The last event is ${holderKeyOf(key, last)}`), { name, stack: '' }));

export const tieError = (conflict: SequenceConflict): FailureSummary =>
  doubtError(
    ORDER_TIE,
    "it has the same second as the last event, so either may be newer. If your data has the provider's current state, discard it. Otherwise run dlq redrive --id ID --process-ambiguous. To end ties, use a finer time or serialize",
    conflict,
  );

export const mixedUnitsError = (conflict: SequenceConflict): FailureSummary =>
  doubtError(
    'MixedUnits',
    'order.sequence and the stored one look like seconds and milliseconds. Return milliseconds from every rule, deploy and redrive. If this error then returns, this event is the older one, so discard it',
    conflict,
  );

/** Warns if the event lost to another type, whose handler may write different fields. */
export async function warnIfSuspect({ deps, claim }: Attempt, [first]: readonly SequenceConflict[]): Promise<void> {
  if (first === undefined) return;
  const { source, eventId, types } = claim.event;
  // A diagnostic must not fail the event.
  const holder = await deps.inbox.read(holderKeyOf(first.key, first.last)).catch(() => undefined);
  if (holder === undefined || holder.type === types[0]) return;
  // An equal sequence from another source is normally a twin.
  if (holder.source !== source && first.sequence === first.last.sequence) return;
  deps.telemetry.warn(
    "an event of another type superseded this one. With order, every handler must write the resource's whole state; otherwise use serialize",
    {
      source,
      eventId,
      type: types[0],
      sequence: first.sequence,
      lastSequence: first.last.sequence,
      supersededBy: holder.key,
      supersededByType: holder.type,
    },
  );
}

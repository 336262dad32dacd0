/** The error of an event whose order is in doubt, and the warning for a superseded one. */
import { holderKeyOf, type SequenceConflict } from '../core/inbox/sequence.ts';
import { compareSequences, isInSeconds, isWithinSecond } from '../core/inbox/sequence-number.ts';
import { type FailureSummary, summarise } from '../core/outcome.ts';
import type { Attempt } from './store.ts';

const TIE =
  "another event has the same order.sequence, a time in whole seconds, so either may be newer. If your data is current, discard this one. Otherwise set tie: 'apply', and redrive, which runs the handler again";

const SECONDS_AFTER_MILLISECONDS =
  'order.sequence looks like seconds, but the stored one like milliseconds, so this event would be skipped although it is not older. Multiply the seconds by 1000, and redrive, which runs the handler again';

const SAME_SECOND =
  'order.sequence looks like seconds, and the stored one like milliseconds within that second, so either may be newer. If your data is current, discard this. Otherwise multiply by 1000, add 999 for this event, and redrive';

const MILLISECONDS_AFTER_SECONDS =
  'order.sequence looks like milliseconds, but the stored one like seconds, so this event would be applied although it is not newer. Return milliseconds from every rule, and discard this event, which a redrive would park again';

const WITHIN_STORED_SECOND =
  "order.sequence looks like milliseconds, and the stored one like that second, so either may be newer. If your data is current, discard this. Otherwise set tie: 'apply', and redrive, which runs the handler again";

/** Builds the error with which an event in doubt is parked. */
export function explainDoubt({ key, sequence, last }: SequenceConflict): FailureSummary {
  const ofSeconds = isWithinSecond(last.sequence, sequence) ? SAME_SECOND : SECONDS_AFTER_MILLISECONDS;
  const ofMilliseconds = isWithinSecond(sequence, last.sequence) ? WITHIN_STORED_SECOND : MILLISECONDS_AFTER_SECONDS;
  const [name, problem] =
    compareSequences(sequence, last.sequence) === 0
      ? ['OrderTie', TIE]
      : ['MixedUnits', isInSeconds(sequence) ? ofSeconds : ofMilliseconds];
  const message = `${problem}. The last event is ${holderKeyOf(key, last)}`;
  return summarise(Object.assign(new Error(message), { name, stack: '' }));
}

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

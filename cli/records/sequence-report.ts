import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { holderKeyOf } from '../../lambda/core/inbox/sequence.ts';
import type { Supersession } from '../base/views.ts';

/**
 * Lists the sequences that superseded an event. Empty if the event was not superseded, or if its row was written by a
 * release that did not record them.
 */
export const supersessionsOf = (record: Pick<InboxRecord, 'conflicts'> | undefined): readonly Supersession[] =>
  (record?.conflicts ?? []).map(({ key, sequence, last }) => ({
    key,
    sequence,
    lastSequence: last.sequence,
    holder: holderKeyOf(key, last),
  }));

export const describeSupersession = ({ key, sequence, lastSequence, holder }: Supersession): string =>
  `its sequence is ${sequence}, but ${key} was at ${lastSequence}, set by ${holder.replace('#', ' ')}`;

/** The caution for a forwarded or published event that was superseded on a retry. Empty for any other event. */
export const earlierRequestNotes = (
  { status, attempts }: { readonly status: string; readonly attempts: number },
  isForwarded: boolean,
): readonly string[] =>
  isForwarded && status === 'superseded' && attempts > 1
    ? ['An earlier request may have applied this event before it was superseded. Check your data before you replay it.']
    : [];

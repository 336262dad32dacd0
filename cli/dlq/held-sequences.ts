import { holderKeyOf } from '../../lambda/core/inbox/sequence.ts';
import { type DeadLetter, rowKeysOf } from '../../lambda/keep/dead-letter.ts';
import { printable } from '../base/printable.ts';
import type { EventServices } from '../records/event-services.ts';

/**
 * Returns a warning, keyed by the dead letter's identity, for each forwarded event that was the last to advance its
 * resource's sequence. Such an event may have superseded older events without being applied itself, so discarding it
 * can leave the resource outdated.
 */
export async function findHeldSequences(
  { inbox, deployment }: Pick<EventServices, 'inbox' | 'deployment'>,
  deadLetters: readonly DeadLetter[],
): Promise<ReadonlyMap<string, string>> {
  const identities = new Map(deadLetters.flatMap((each) => rowKeysOf(each).map((key) => [key, each.identity])));
  const warnings = new Map<string, string>();
  for (const [key, listed] of await inbox.readMany([...identities.keys()])) {
    const held = listed.kind === 'row' ? listed.record.row.heldSequence : undefined;
    if (held === undefined) continue;
    const sequence = await (await deployment.sequences()).read(held);
    if (sequence === undefined || holderKeyOf(held, sequence) !== key) continue;
    warnings.set(
      identities.get(key) ?? key,
      `${printable(key)} holds the sequence ${printable(held)}, so older events may have been superseded in its favor. ` +
        'Without it, the application can keep an outdated state until the next event. Check that resource.',
    );
  }
  return warnings;
}

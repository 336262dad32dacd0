/** Erases events from the bucket of parked work. It runs before history is erased, which has the hashes of their bodies. */

import type { DeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { findSettled } from '../../../lambda/keep/settled.ts';
import type { Terminal } from '../../base/ports.ts';
import { printable, shellWord } from '../../base/printable.ts';
import { eraseBodies, noteNeededBodies, readBodyHashes } from '../../dlq/erase-bodies.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { KnownEvent } from '../../records/event-summary.ts';
import { keysOf } from '../../records/find-repairs.ts';
import { preview } from '../../toolkit/bulk.ts';
import { visitDeadLetters } from './discard-unfinished.ts';
import type { Resent } from './find-resent.ts';

/**
 * Deletes the copies of the events' bodies. A redrive leaves a copy behind, so a finished event can have one too.
 *
 * @param otherHashes Those of the dead letters that were just deleted.
 * @returns Whether no other parked event still needs one of the bodies.
 */
export async function eraseCopies(
  { deployment }: HistoryServices,
  events: readonly KnownEvent[],
  { isInParked }: Resent,
  otherHashes: readonly (string | undefined)[],
  terminal: Terminal,
): Promise<boolean> {
  const hashes = [...otherHashes, ...events.flatMap(({ record, inbox }) => [record?.bodyHash, inbox?.row.bodyHash])];
  const own = new Set(events.flatMap(keysOf));
  const hasEntry = isInParked && ((deadLetter: DeadLetter) => isInParked(deadLetter, own));
  const needing = await eraseBodies(await deployment.parked(), hashes, hasEntry !== undefined, hasEntry);
  const others = needing.filter((key) => !own.has(key));
  noteNeededBodies(terminal, others);
  return others.length === 0;
}

/**
 * Without `--complete`: deletes only the items that need no decision, and then the copies of bodies.
 *
 * @param reported The keys of the events whose unfinished work the command has already named.
 * @returns `repeat` if a DLQ was not empty or another event needs a body, and `left` if a selected event stays in the bucket.
 */
export async function eraseSettled(
  services: HistoryServices,
  events: readonly KnownEvent[],
  resent: Resent,
  reported: ReadonlySet<string>,
  terminal: Terminal,
  interruption: AbortSignal,
): Promise<'erased' | 'left' | 'repeat'> {
  const [keys, parked] = [new Set(events.flatMap(keysOf)), await services.deployment.parked()];
  const hashes: (string | undefined)[] = [];
  const left = new Set<string>();
  const { isComplete } = await visitDeadLetters(services, terminal, interruption, async (each, { key }, scan) => {
    if (!keys.has(key)) return;
    if ((await findSettled(parked, services.inbox.readMany, [each], services.clock.now())).size > 0) {
      hashes.push(...(await readBodyHashes(parked, each)));
      await scan.remove(each);
    } else if (!reported.has(key)) left.add(each.identity);
  });
  preview(terminal, [...left], (identity) =>
    printable(`Not erased: a dead letter of ${shellWord(identity)}. Redrive it, or add --complete to discard it.`),
  );
  const isErased = await eraseCopies(services, events, resent, hashes, terminal);
  if (!isComplete || !isErased) return 'repeat';
  return left.size === 0 ? 'erased' : 'left';
}

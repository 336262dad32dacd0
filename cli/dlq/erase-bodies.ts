/** Deletes the keeper's copies of bodies at once, instead of leaving them to its hourly cleanup. */

import { bodyHashOf, type DeadLetter } from '../../lambda/keep/dead-letter.ts';
import type { OperatorParked } from '../aws/deployment.ts';
import type { Terminal } from '../base/ports.ts';
import { printable, shellWord } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import { preview } from '../toolkit/bulk.ts';

/** History records this many characters of a body's hash. */
const PREFIX_CHARACTERS = 16;

/** The hashes of the bodies of a parked event, whose retries can differ. Call it before the item is removed. */
export async function readBodyHashes(
  parked: OperatorParked,
  deadLetter: DeadLetter,
): Promise<readonly (string | undefined)[]> {
  const { kind, queue, keys = [] } = deadLetter;
  if (kind !== 'event') return [];
  const hashes = [bodyHashOf(deadLetter)];
  for await (const page of parked.loadObjects(keys.length > 1 ? [{ queue, identityHash: '', keys }] : []))
    hashes.push(...page.map(bodyHashOf));
  return hashes;
}

/**
 * Deletes every copy that no parked event refers to, because nothing records which retries an item had once it is removed.
 * An event that is parked during the call can lose its copy, which the keeper's review then replaces.
 *
 * @param hashes The hashes of the erased events' bodies, or their prefixes in history.
 * @param hasBatch Whether a body may be that of a small batch, which is inside the dead letter of each entry.
 * @param hasErasedEntry Recognizes another batch that repeats an erased entry.
 * @returns The keys of the parked events that still need one of the bodies.
 */
export async function eraseBodies(
  parked: OperatorParked,
  hashes: readonly (string | undefined)[],
  hasBatch: boolean,
  hasErasedEntry?: (deadLetter: DeadLetter) => Promise<boolean>,
): Promise<readonly string[]> {
  const prefixes = new Set(hashes.flatMap((hash) => hash?.slice(0, PREFIX_CHARACTERS) || []));
  const isErased = (hash = ''): boolean => prefixes.has(hash.slice(0, PREFIX_CHARACTERS));
  if (hashes.length === 0) return [];
  const unused = new Set(await parked.listCopies());
  if (unused.size === 0 && !hasBatch) return [];
  const needing = new Set<string>();
  for await (const page of parked.loadObjects(await parked.list('events'))) {
    for (const each of page) {
      const isShared = each.copy !== undefined || (each.kind === 'event' && each.envelope.itemIndex !== undefined);
      if (isShared && (isErased(bodyHashOf(each)) || (await hasErasedEntry?.(each)))) needing.add(each.identity);
      unused.delete(each.copy ?? '');
    }
  }
  await parked.remove([...unused]);
  return [...needing];
}

export const describeNeededBody = (key: string): string =>
  printable(
    `A body was not erased, because the parked event ${shellWord(key)} still needs it. Discard that event, or redrive it and erase it afterward. See: ${suggest('dlq show', key)}`,
  );

export const noteNeededBodies = (terminal: Terminal, needing: readonly string[]): void =>
  preview(terminal, needing, describeNeededBody);

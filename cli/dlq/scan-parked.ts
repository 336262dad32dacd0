/**
 * Reads what is parked. The keys are listed once, before the caller acts, so a scan never returns what is parked again
 * during it. It hides nothing from another operator.
 */

import { sha256Hex } from '../../lambda/core/inbox/inbox-key.ts';
import type { Clock } from '../../lambda/core/ports.ts';
import { milliseconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { type DeadLetter, DLQ_NAMES, type DlqName } from '../../lambda/keep/dead-letter.ts';
import type { ParkedItem } from '../../lambda/keep/parked-store.ts';
import { findSettled } from '../../lambda/keep/settled.ts';
import type { Deployment, OperatorParked } from '../aws/deployment.ts';
import { unavailable } from '../base/expected-error.ts';
import { plural } from '../base/printable.ts';
import type { EventServices } from '../records/event-services.ts';

/** With `isParkedAgain`, the filter `--because operator` selects it, although its own reason may differ. */
export type Scanned = DeadLetter & { readonly isParkedAgain?: true };

export interface DlqScan {
  /** Returns more dead letters, one for each item, or none at the end or after an interruption. */
  next(): Promise<readonly Scanned[]>;
  /** Once `next` has reported the end: a note about what it may have missed, if anything. */
  missed(): string | undefined;
  /** Deletes the objects that were listed for a dead letter. @throws UserError if some may be left. */
  remove(deadLetter: DeadLetter): Promise<void>;
}

export interface ScanOptions {
  /** @default every queue */
  readonly queue?: DlqName | undefined;
  /** Whether to omit the items that the keeper is about to delete. */
  readonly omitsSettled?: boolean;
  /** Chooses the items to read, from their keys alone. */
  readonly narrow?: ((items: readonly ParkedItem[]) => readonly ParkedItem[]) | undefined;
  readonly interruption?: AbortSignal;
}

export interface ParkedScan extends DlqScan {
  /** Once `next` has been called: about how many items the scan has. */
  size(): number;
}

export async function scanParked(
  {
    deployment,
    inbox,
    clock,
  }: Pick<EventServices, 'inbox' | 'clock'> & { readonly deployment: Pick<Deployment, 'parked'> },
  { queue, omitsSettled = false, narrow = (items) => items, interruption }: ScanOptions = {},
): Promise<ParkedScan> {
  const parked = await deployment.parked();
  const queues = queue === undefined ? DLQ_NAMES : [queue];
  let [size, unkept] = [0, 0];

  async function* pages(): AsyncGenerator<readonly DeadLetter[], undefined> {
    unkept = await waitForKeeper(parked, queues, clock, interruption);
    const items = narrow((await Promise.all(queues.map((name) => parked.list(name)))).flat());
    size = items.length;
    for await (const page of parked.loadPages(items)) {
      // What is parked must stay readable while the inbox is unavailable.
      const settled = omitsSettled
        ? await findSettled(parked, inbox.readMany, page, clock.now()).catch(unavailable)
        : undefined;
      size -= settled?.size ?? 0;
      const left = page.filter((each) => settled?.has(each) !== true);
      if (left.length > 0) yield left;
    }
  }

  const all = pages();
  return {
    next: async () => (interruption?.aborted === true ? undefined : (await all.next()).value) ?? [],
    missed: () =>
      unkept === 0
        ? undefined
        : `Not read: about ${plural(unkept, 'dead letter')} that the keeper has yet to store. SQS's count can lag by a minute, so try again. If this lasts, read the keeper's log.`,
    remove: ({ keys }) => parked.remove(keys),
    size: () => size,
  };
}

/** The keeper usually takes under a second. */
const WAITS = [250, 250, 500, 1000, 2000, 3000, 3000].map(milliseconds);

/** Waits briefly for empty DLQs. @returns how many dead letters they still have. */
async function waitForKeeper(
  parked: OperatorParked,
  queues: readonly DlqName[],
  clock: Pick<Clock, 'sleep'>,
  interruption: AbortSignal | undefined,
): Promise<number> {
  for (let n = 0; ; n += 1) {
    const unkept = (await Promise.all(queues.map(parked.countUnkept))).reduce((sum, count) => sum + count, 0);
    const wait = WAITS[n];
    if (unkept === 0 || wait === undefined || interruption?.aborted === true) return unkept;
    await clock.sleep(wait);
  }
}

/** The items of these events or messages. */
export function itemsOf(identities: Iterable<string>, items: readonly ParkedItem[]): readonly ParkedItem[] {
  const hashes = new Set([...identities].map((identity) => sha256Hex(identity)));
  return items.filter(({ identityHash }) => hashes.has(identityHash));
}

/** Removes a dead letter. If that fails, the error starts with `consequence`. */
export const removeOrExplain = (scan: DlqScan, deadLetter: DeadLetter, consequence: string): Promise<void> =>
  scan.remove(deadLetter).catch((error: unknown) => {
    throw error instanceof UserError ? new UserError(`${consequence}: ${error.message}`) : error;
  });

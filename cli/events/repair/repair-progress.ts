/** Counts the repairs of one name by their state. */
import { isPossiblyApplied } from '../../../lambda/core/inbox/generation.ts';
import { isFinished } from '../../../lambda/core/inbox/inbox-row.ts';
import { withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { plural } from '../../base/printable.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type RecordedEvent, statusOf } from '../../records/event-summary.ts';
import { searchHistory } from '../../records/search-history.ts';
import { isClearedForRerun } from '../../records/sent-mark.ts';

/** Each repair that is not discarded is in one count. `messages` counts the outbox messages of the applied ones. */
export interface RepairProgress {
  readonly applied: number;
  readonly messages: number;
  /** Claimed. Even after its lease, a frozen attempt can commit until the claim is taken over. */
  readonly running: number;
  /** Its SQL transaction may have committed. */
  readonly possiblyApplied: number;
  readonly waiting: number;
  readonly parked: number;
}

/**
 * @param sources The pseudo-sources of the repair. One that includes a tenant counts only that tenant's repairs.
 * @param isExhaustive Also reads the index before the oldest event for which the repair is known to have been queued.
 * That finds stored repairs for which this time was not recorded.
 */
export async function readProgress(
  services: HistoryServices,
  sources: readonly string[],
  isExhaustive = false,
): Promise<RepairProgress> {
  const sequences = await services.deployment.sequences();
  const counts = { applied: 0, messages: 0, running: 0, possiblyApplied: 0, waiting: 0, parked: 0 };
  for (const source of sources) {
    const from = isExhaustive ? undefined : await sequences.oldestRepairedAt(withoutTenant(source));
    const search = { source, from, isByReceipt: true } as const;
    for await (const { events } of searchHistory(services, search)) {
      for (const repair of events) {
        const counter = counterOf(repair);
        if (counter !== undefined) counts[counter] += 1;
        if (counter === 'applied') counts.messages += repair.inbox?.row.topics?.length ?? 0;
      }
    }
  }
  return counts;
}

function counterOf(repair: RecordedEvent): Exclude<keyof RepairProgress, 'messages'> | undefined {
  const row = repair.inbox?.row;
  if (row !== undefined && isFinished(row)) return 'applied';
  if (row?.status === 'claimed') return 'running';
  if (row !== undefined && isPossiblyApplied(row)) return 'possiblyApplied';
  const status = isClearedForRerun(repair) ? 'cleared' : statusOf(repair);
  if (status === 'discarded') return undefined;
  return status === 'parked' ? 'parked' : 'waiting';
}

export const describeProgress = (counts: RepairProgress): string =>
  [
    `${counts.applied} applied, with ${plural(counts.messages, 'outbox message')}`,
    ...(counts.possiblyApplied === 0 ? [] : [`${counts.possiblyApplied} possibly applied`]),
    `${counts.running} running; ${counts.waiting} waiting; ${counts.parked} parked.`,
  ].join('; ');

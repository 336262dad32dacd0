import { decodeBucket } from '../../lambda/adapters/dynamodb/rate-buckets.ts';
import type { WireItem } from '../../lambda/adapters/dynamodb/wire-item.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { fromUs, parseBucketKey, slotsAhead } from '../../lambda/core/queue/rate-bucket.ts';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';

/** The events of one source that wait for a slot of a rate limit. */
export interface SlotWait {
  readonly source: string;
  /** An estimate: the number of reserved slots that are still ahead. */
  readonly events: number;
  readonly lastSlotAt: EpochMs;
}

/** Sums the schedules of the given buckets by source, and omits sources without waiting events. */
export function slotWaitsOf(items: readonly WireItem[], now: EpochMs): readonly SlotWait[] {
  const waits = new Map<string, SlotWait>();
  for (const item of items) {
    const { source: qualified, perSecond } = parseBucketKey(item['id']?.S ?? '');
    const source = withoutTenant(qualified);
    const bucket = decodeBucket(item);
    const events = slotsAhead(bucket, perSecond, now);
    if (events === 0) continue;
    const before = waits.get(source);
    const lastSlotAt = epochMs(Math.max(before?.lastSlotAt ?? 0, fromUs(bucket.lastSlotUs)));
    waits.set(source, { source, events: events + (before?.events ?? 0), lastSlotAt });
  }
  return [...waits.values()].toSorted((a, b) => a.source.localeCompare(b.source));
}

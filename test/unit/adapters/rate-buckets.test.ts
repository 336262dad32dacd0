import { expect, it } from 'vitest';
import { createRateBuckets } from '../../../lambda/adapters/dynamodb/rate-buckets.ts';
import { type Bucket, changeFor, toUs } from '../../../lambda/core/queue/rate-bucket.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { T0 } from '../../support/manual-clock.ts';

const NOW_US = toUs(T0);
const at = (seconds: number): number => NOW_US + seconds * 1e6;

/** Abandoned, full, partly used and empty buckets, each with a schedule that has ended and one that has not. */
const BUCKETS: readonly Bucket[] = [-100, -10, 0.4, 5].flatMap((full) =>
  [-10, 10].map((slot) => ({ fullAtUs: at(full), lastSlotUs: at(slot) })),
);

it.each([true, false])(
  'an update that was chosen for an outdated bucket takes no token or slot that it should not (with a slot: %s)',
  async (hasSlot) => {
    const stage = await createMemoryStage();
    const buckets = createRateBuckets(stage.client, TABLES.inbox);
    const applicant = { perSecond: 4, hasSlot };

    for (const stored of BUCKETS) {
      for (const seen of BUCKETS) {
        await stage.put('inbox', { id: 'rate:test', ...stored });
        const [change, right] = [changeFor(seen, applicant, T0), changeFor(stored, applicant, T0)];

        const { isWritten, bucket } = await buckets.update('rate:test', change, T0);

        if (change.kind.endsWith('token')) expect(isWritten).toBe(change.kind === right.kind);
        else if (isWritten)
          expect(bucket.lastSlotUs).toBeGreaterThanOrEqual(Math.max(NOW_US, stored.lastSlotUs + 250_000));
        else expect(seen).not.toBe(stored);
        if (!isWritten) expect(bucket).toEqual(stored);
      }
    }
  },
);

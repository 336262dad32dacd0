import { isStoreThrottled } from '../../core/errors.ts';
import { originalOf } from '../../core/failure.ts';
import type { EventOutcome } from '../../core/outcome.ts';

/** Throttling and long waits use no attempt, but count as failures in the metrics. */
export const isOutage = (outcome: EventOutcome): boolean =>
  'isStalled' in outcome ||
  ('error' in outcome && outcome.error !== undefined && isStoreThrottled(originalOf(outcome.error)));

import type { FaultSource } from '../../packages/local/faults/fault.ts';
import { momentOf } from './moment.ts';

/** Times in which DynamoDB answers nobody who works on events. */
export interface Blackouts {
  readonly source: FaultSource;
  readonly begun: () => number;
}

/** Longer than an old copy and a redrive can be told apart by time, and shorter than the tries of one write. */
const LASTS_MS = 10_500;

/** SQS answers late as well. Less than the functions wait for it. */
const ANSWER_MS = 2500;

/**
 * Each begins when an event has come into the dead-letter queue, and its row cannot say so yet.
 *
 * @param count How many there are to be.
 * @param onParked Called in that moment.
 */
export function createBlackouts(count: number, onParked: () => void, now: () => number = Date.now): Blackouts {
  let begun = 0;
  let endsAt = 0;
  return {
    begun: () => begun,
    source(call) {
      if (call.functionKey !== 'receive' && call.functionKey !== 'work') return undefined;
      const rest = endsAt - now();
      if (call.service === 'dynamodb') return rest > 0 ? { kind: 'cut', wait: rest } : undefined;
      if (rest > 0 || begun === count || call.functionKey !== 'work' || momentOf(call) !== 'park') return undefined;
      begun += 1;
      endsAt = now() + LASTS_MS;
      onParked();
      return { kind: 'delay-after', wait: ANSWER_MS };
    },
  };
}

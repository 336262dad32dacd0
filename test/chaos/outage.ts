import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalAws } from '../../packages/local/local-aws.ts';

/** When the stream tells nobody anything. In milliseconds, from the first delivery on. */
export interface Outage {
  readonly afterMs: number;
  /** Longer than the sweep leaves a message to the stream. */
  readonly forMs: number;
}

/** A minute of the schedule, scaled down to the run. */
const SWEEP_EVERY_MS = 1500;

/** Runs the sweep again and again until the result is called, which resolves when the last run has ended. */
export function startSweeping(aws: LocalAws): () => Promise<void> {
  const ending = new AbortController();
  const sweeping = (async () => {
    while (!ending.signal.aborted) {
      await sleep(SWEEP_EVERY_MS, undefined, { signal: ending.signal }).catch(() => undefined);
      if (!ending.signal.aborted) await aws.fireSchedule('sweep');
    }
  })();
  return () => {
    ending.abort();
    return sweeping;
  };
}

/** Longest that a stream stays out beyond its time, in runs of the sweep. */
const MOST_SWEEPS = 20;

/** Resolves when the stream is back: after its time, and not before the sweep had something to do. */
export async function stopStream(
  aws: LocalAws,
  { afterMs, forMs }: Outage,
  hasSwept: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  await sleep(afterMs, undefined, { signal }).catch(() => undefined);
  if (signal.aborted) return;
  await aws.mappings.pause('dispatch');
  await sleep(forMs, undefined, { signal }).catch(() => undefined);
  for (let n = 0; n < MOST_SWEEPS && !hasSwept() && !signal.aborted; n += 1) {
    await sleep(SWEEP_EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
  aws.mappings.resume('dispatch');
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';

/** A period in which the outbox stream is paused. Times are in milliseconds after the first delivery. */
export interface Outage {
  readonly afterMs: number;
  /** Must exceed `sweepAfterSeconds`, so that the sweep sends some messages. */
  readonly forMs: number;
}

/** The sweep's one-minute schedule, scaled down for the run. */
const SWEEP_EVERY_MS = 1500;

/** Runs the sweep repeatedly. Returns a function that stops it and resolves when the last run has ended. */
export function startSweeping(aws: LocalAws): () => Promise<void> {
  const stopping = new AbortController();
  const sweeping = (async () => {
    while (!stopping.signal.aborted) {
      await sleep(SWEEP_EVERY_MS, undefined, { signal: stopping.signal }).catch(() => undefined);
      if (!stopping.signal.aborted) await aws.fireSchedule('sweep');
    }
  })();
  return () => {
    stopping.abort();
    return sweeping;
  };
}

/** The maximum number of sweep intervals by which an outage is extended. */
const MAX_SWEEPS = 20;

/** Pauses the stream for the outage, extended until the sweep has sent a message, and then resumes it. */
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
  for (let n = 0; n < MAX_SWEEPS && !hasSwept() && !signal.aborted; n += 1) {
    await sleep(SWEEP_EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
  aws.mappings.resume('dispatch');
}

import { type DurationMs, type EpochMs, epochMs, seconds } from '../../core/time.ts';
import type { Period } from './apis/provider-api.ts';

/**
 * The period to check, in whole minutes.
 *
 * @param inFlight The most recent time, which is left out because its events may still arrive.
 * @param retention How far back the provider's list goes. The period never starts earlier.
 */
export function periodUntil(now: EpochMs, last: DurationMs, inFlight: DurationMs, retention: DurationMs): Period {
  const minute = seconds(60);
  const to = epochMs(Math.floor((now - inFlight) / minute) * minute);
  return { from: epochMs(Math.max(to - last, Math.ceil((now - retention) / minute) * minute)), to };
}

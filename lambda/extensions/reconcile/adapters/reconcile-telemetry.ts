import { createLog } from '../../../adapters/telemetry/log.ts';
import { LOG_FIELDS, METRICS } from '../../../contract.ts';
import type { DurationMs } from '../../../core/time.ts';

/** The findings of one reconciliation run. */
export interface Compared {
  readonly source: string;
  readonly sent: number;
  /** The number of events in each status. */
  readonly counts: ReadonlyMap<string, number>;
  /** Ids of events that never arrived. */
  readonly missing: readonly string[];
  /** Endpoint settings that lose events or hide them from the check. */
  readonly gaps: readonly string[];
  readonly duration: DurationMs;
}

/** The most missing event IDs that are logged. This many are enough to see what they have in common. */
const MAX_IDS = 10;

export type ReconcileTelemetry = ReturnType<typeof createReconcileTelemetry>;

/** Logs and metrics for reconciliation. Each run gets one line with counts and IDs. */
export function createReconcileTelemetry(namespace: string) {
  const log = createLog(namespace);
  return {
    compared({ source, sent, counts, missing, gaps, duration }: Compared): void {
      const problems = gaps.length + (counts.get('refused') ?? 0) + (counts.get('unconfirmed') ?? 0);
      const fields = {
        sent,
        ...Object.fromEntries(counts),
        ...(missing.length > 0 && { missingEvents: missing.slice(0, MAX_IDS).join(' ') }),
        ...(gaps.length > 0 && { gaps: gaps.join(' ') }),
        [LOG_FIELDS.durationMs]: duration,
      };
      log.write(missing.length + problems > 0 ? 'ERROR' : 'INFO', 'reconciled', fields, {
        source,
        values: [
          { name: METRICS.missing, value: counts.get('missing') ?? 0 },
          { name: METRICS.reconcileProblems, value: problems },
        ],
      });
    },
    setRequestId: log.setRequestId,
  };
}

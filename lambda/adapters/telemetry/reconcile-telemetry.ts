import { LOG_FIELDS, METRICS } from '../../contract.ts';
import type { DurationMs } from '../../core/time.ts';
import { createLog } from './log.ts';

/** What a run found. */
export interface Compared {
  readonly source: string;
  readonly sent: number;
  /** Events by what became of them. */
  readonly counts: ReadonlyMap<string, number>;
  /** Ids of events that never arrived. */
  readonly missing: readonly string[];
  /** Endpoint settings that lose events or hide them from the check. */
  readonly gaps: readonly string[];
  readonly duration: DurationMs;
}

/** As many as help to find out what they have in common. */
const MAX_IDS = 10;

export type ReconcileTelemetry = ReturnType<typeof createReconcileTelemetry>;

/** Logs and metrics of the comparisons with providers: one line a run, with counts and ids. */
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

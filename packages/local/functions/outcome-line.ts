import { LOG_FIELDS, OUTCOME_MESSAGE } from '../../../lambda/contract.ts';
import type { LogEntry } from './log-feed.ts';

/** The fields of a line that tells what became of an event, a delivery or an outbox message. */
export interface OutcomeLine {
  readonly outcome: string;
  readonly source: string;
  /** Of a message, its topic. */
  readonly type: string;
  /** Of a message, its outbox id. */
  readonly eventId: string;
  /** Why, where it did not go well: the reason, and the error. */
  readonly reason: string;
  readonly durationMs: number | undefined;
}

/** Oncehook's own lines. A handler's logger may have an `outcome` field too. */
const MESSAGES: readonly unknown[] = [OUTCOME_MESSAGE, 'message outcome', 'delivery rejected'];

/** Reads a line if it is one that has an outcome; texts it does not have are empty. */
export function readOutcomeLine({ fields }: LogEntry): OutcomeLine | undefined {
  const outcome = fields?.[LOG_FIELDS.outcome];
  if (fields === undefined || typeof outcome !== 'string' || !MESSAGES.includes(fields['message'])) return undefined;
  const text = (name: string): string => String(fields[name] ?? '');
  const duration = fields[LOG_FIELDS.durationMs];
  return {
    outcome,
    source: text(LOG_FIELDS.source),
    type: text(LOG_FIELDS.eventType) || text('topic'),
    eventId: text(LOG_FIELDS.eventId) || text('messageId'),
    reason: [LOG_FIELDS.reason, 'errorName', 'errorMessage'].map(text).filter(Boolean).join(': '),
    durationMs: typeof duration === 'number' ? duration : undefined,
  };
}

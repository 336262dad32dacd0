import { createLog } from '../../../adapters/telemetry/log.ts';
import { LOG_FIELDS, METRICS } from '../../../contract.ts';
import { sourceOfMessage } from '../../../core/inbox/inbox-key.ts';
import type { OutboxMessage } from '../../../core/outbox/outbox-row.ts';
import { isDelivered, type PostResult, type Telemetry } from '../../../core/ports.ts';
import type { DurationMs } from '../../../core/time.ts';

/** One request to one target. */
export interface DeliveryAttempt {
  readonly messageId: string;
  readonly topic: string;
  readonly target: string;
  /** Counts from 1. */
  readonly attempt: number;
  readonly result: PostResult;
  readonly duration: DurationMs;
}

/** Reports logs and metrics for the deliver function. */
export interface DeliverTelemetry extends Pick<Telemetry, 'warn'> {
  attempted(attempt: DeliveryAttempt): void;
  unwanted(message: OutboxMessage): void;
}

/**
 * Logs and metrics for the deliver function. They contain IDs, topics, target names and statuses, and never a payload,
 * URL or header.
 */
export function createDeliverTelemetry(
  namespace: string,
): DeliverTelemetry & { readonly setRequestId: (requestId: string) => void } {
  const log = createLog(namespace);
  return {
    attempted({ messageId, topic, target, attempt, result, duration }) {
      const delivered = isDelivered(result);
      const fields = {
        messageId,
        topic,
        target,
        ...(result.kind === 'answered' ? { status: result.status } : { [LOG_FIELDS.reason]: result.reason }),
        [LOG_FIELDS.attempt]: attempt,
        [LOG_FIELDS.durationMs]: duration,
      };
      log.write(delivered ? 'INFO' : 'WARN', delivered ? 'message delivered' : 'delivery attempt failed', fields, {
        source: sourceOfMessage(messageId) || undefined,
        values: [{ name: delivered ? METRICS.delivered : METRICS.deliveryFailed, value: 1 }],
      });
    },
    unwanted: ({ id, topic }) =>
      log.write('INFO', "no target subscribes to the message's topic", { messageId: id, topic }),
    warn: (message, fields) => log.write('WARN', message, fields),
    setRequestId: log.setRequestId,
  };
}

import { isOncehookError } from '../core/errors.ts';
import type { InboundEvent } from '../core/event.ts';
import { summarise, withOriginal } from '../core/failure.ts';
import type { EventOutcome } from '../core/outcome.ts';
import type { ProcessDeps } from './store.ts';

/** Logs an error that was thrown outside user code, and returns the event's outcome. */
export function errorOutcome(
  { telemetry }: { readonly telemetry: Pick<ProcessDeps['telemetry'], 'warn'> },
  { source, eventId }: InboundEvent,
  error: unknown,
): EventOutcome {
  const summary = summarise(error);
  if (!isOncehookError(error)) {
    telemetry.warn('unexpected error while processing an event', { source, eventId, errorName: summary.name });
    return { kind: 'failed', attempt: 0, error: summary };
  }
  telemetry.warn('the event could not be processed', { source, eventId, reason: error.code, error: summary.message });
  return withOriginal<EventOutcome>({ kind: 'store-down', reason: error.code }, error);
}

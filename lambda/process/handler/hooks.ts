import type { InboundEvent } from '../../core/event.ts';
import { originalOf, summarise } from '../../core/failure.ts';
import type { WebhookEvent } from '../../core/handler/handler.ts';
import type { Hooks, Outcome } from '../../core/handler/hooks.ts';
import { inboxKey } from '../../core/inbox/inbox-key.ts';
import { tenantFieldOf, withoutTenant } from '../../core/inbox/tenant-keys.ts';
import type { EventOutcome } from '../../core/outcome.ts';
import type { Clock, Invocation, Telemetry } from '../../core/ports.ts';
import { between, milliseconds, seconds } from '../../core/time.ts';
import { invalidWork } from './writes.ts';

/**
 * Runs a handler inside the `around` hook. The handler's result or error takes precedence over the hook's: a hook that
 * swallowed an error, or did not wait, would otherwise commit half of a handler's writes.
 */
export async function runAround(
  around: NonNullable<Hooks['around']>,
  event: WebhookEvent,
  handler: () => Promise<unknown>,
): Promise<unknown> {
  let running: Promise<unknown> | undefined;
  const next = (): Promise<unknown> => {
    running ??= (async () => handler())();
    // The promise is awaited below. Until then, its rejection must not count as unhandled.
    running.catch(() => {});
    return running;
  };
  try {
    await around(event, next);
  } finally {
    await running;
  }
  if (running === undefined) throw invalidWork('the around hook did not call next(), so the handler did not run');
  return running;
}

/**
 * The time limit for `onOutcome`. It is enough to flush an error report, and well within the shortest provider deadline
 * of 3 seconds.
 */
const TIME_LIMIT = seconds(1);

/** Reserved at the end of the invocation for the response. */
const TIME_TO_RESPOND = milliseconds(300);

interface ReportedOutcome {
  readonly event: Pick<InboundEvent, 'source' | 'eventId' | 'types'>;
  readonly outcome: EventOutcome;
}

/** Calls `onOutcome` for all events concurrently, under one time limit. Never rejects. */
export async function reportOutcomes(
  deps: { readonly clock: Pick<Clock, 'now'>; readonly telemetry: Pick<Telemetry, 'warn'> },
  onOutcome: Hooks['onOutcome'],
  outcomes: readonly ReportedOutcome[],
  invocation: Pick<Invocation, 'endsAt'>,
): Promise<void> {
  if (onOutcome === undefined) return;
  const calls = outcomes.map(async ({ event: { source, eventId, types }, outcome }) => {
    try {
      const tenant = tenantFieldOf(inboxKey(source, eventId));
      await onOutcome({ source: withoutTenant(source), ...tenant, id: eventId, type: types[0] }, toPublic(outcome));
    } catch (error) {
      const { name: errorName, message: errorMessage } = summarise(error);
      deps.telemetry.warn('the onOutcome hook failed', { source, eventId, errorName, errorMessage });
    }
  });
  const limitMs = Math.max(0, Math.min(TIME_LIMIT, between(deps.clock.now(), invocation.endsAt) - TIME_TO_RESPOND));
  let timer: ReturnType<typeof setTimeout> | undefined;
  // Not `clock.sleep`, which cannot be cancelled and would fire in a later invocation.
  const timeout = new Promise<'timeout'>((resolve) => {
    timer = setTimeout(resolve, limitMs, 'timeout');
  });
  const first = await Promise.race([Promise.all(calls), timeout]);
  clearTimeout(timer);
  if (first === 'timeout') deps.telemetry.warn('the onOutcome hook timed out', { limitMs });
}

const toPublic = (outcome: EventOutcome): Outcome => ({
  kind: outcome.kind,
  reason: 'because' in outcome ? outcome.because : 'reason' in outcome ? outcome.reason : undefined,
  attempt: 'attempt' in outcome ? outcome.attempt : 0,
  error: errorOf(outcome),
});

/**
 * Returns the error to pass to the hook. One is created for a failure that threw nothing, such as a crash, so that
 * hooks only need to check `error`.
 */
function errorOf(outcome: EventOutcome): unknown {
  if ('error' in outcome && outcome.error !== undefined) {
    const thrown = originalOf(outcome.error);
    // Unwraps an error that only adds the rule's name, so that the hook receives the error that the user's function
    // threw.
    const original = thrown instanceof Error ? (originalOf(thrown) ?? thrown) : thrown;
    return original ?? Object.assign(new Error(outcome.error.message), { name: outcome.error.name });
  }
  if ('reason' in outcome) return originalOf(outcome) ?? new Error(`${outcome.kind}: ${outcome.reason}`);
  return undefined;
}

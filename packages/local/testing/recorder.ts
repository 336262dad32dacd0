import { adviceFor, isHandlerWarning } from '../../../lambda/core/event-warning.ts';
import { OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import { splitTenant, tenantFieldOf } from '../../../lambda/core/inbox/tenant-keys.ts';
import type { EventOutcome } from '../../../lambda/core/outcome.ts';
import type { ConsumerTelemetry, OutboxTelemetry, Telemetry } from '../../../lambda/core/ports.ts';
import type { TestOutcome, TestResponse } from './api.ts';

type Summary = Pick<TestResponse, 'outcome' | 'reason' | 'error'>;

/** Telemetry that collects the outcomes of one call to `send`, `drain` or `advance`. */
export interface Recorder extends Telemetry, ConsumerTelemetry, OutboxTelemetry {
  readonly outcomes: readonly TestOutcome[];
  /** The first outcome or rejection. */
  summary(): Summary;
  /** The warnings of the first outcome. */
  warnings(): readonly string[];
}

/** Adds the warnings, if there are any, as a property that is not enumerable, so that a test's `toEqual` skips it. */
export const withHiddenWarnings = <Result extends object>(result: Result, warnings: readonly string[]): Result =>
  warnings.length === 0 ? result : Object.defineProperty(result, 'warnings', { value: warnings });

/** Whether a warning stays out of `toEqual`, so that tests written before it existed still pass. */
const isHidden = (warning: string): boolean =>
  isHandlerWarning(warning) || ['applied-elsewhere', 'missing-id'].includes(warning);

export function createRecorder(
  onOutcome: (outcome: TestOutcome) => void,
  warn: Recorder['warn'] = (message, fields) => console.warn(`oncehook: ${message}`, fields),
): Recorder {
  const outcomes: TestOutcome[] = [];
  let first: Summary | undefined;
  let firstWarnings: readonly string[] = [];

  function record(subject: Omit<TestOutcome, keyof Summary | 'warnings'>, ended: EventOutcome): void {
    const summary: Summary = {
      outcome: ended.kind,
      ...('because' in ended && { reason: ended.because }),
      ...('reason' in ended && ended.reason !== undefined && { reason: ended.reason }),
      ...('error' in ended && ended.error !== undefined && { error: ended.error }),
    };
    const warnings = (ended.kind === 'processed' && ended.warnings) || [];
    if (first === undefined) [first, firstWarnings] = [summary, warnings];
    const { type: _, ...name } = subject;
    for (const warning of warnings) warn(adviceFor(warning), { ...name, warning });
    const others = warnings.filter((warning) => !isHidden(warning));
    const outcome =
      others.length > 0
        ? { ...subject, ...summary, warnings: others }
        : withHiddenWarnings({ ...subject, ...summary }, warnings);
    outcomes.push(outcome);
    onOutcome(outcome);
  }

  return {
    outcomes,
    summary: () => first ?? { outcome: 'none' },
    warnings: () => firstWarnings,
    eventEnded: ({ source, eventId, type }, outcome) => record({ ...splitTenant(source), id: eventId, type }, outcome),
    messageEnded: ({ id, topic }, outcome) =>
      record({ source: OUTBOX_SOURCE, ...tenantFieldOf(id), id, type: topic }, outcome),
    deliveryRejected(_request, rejection) {
      first = { outcome: 'rejected', reason: 'reason' in rejection ? rejection.reason : rejection.kind };
    },
    warn,
    attemptMeasured() {},
    messageSent() {},
    messageNotSent() {},
    swept() {},
  };
}

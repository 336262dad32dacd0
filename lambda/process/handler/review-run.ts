/** Decides what happens to a handler run that returned, but may have done only part of its work. */
import type { InboundEvent } from '../../core/event.ts';
import { type IgnorableWarning, isStrictWarning } from '../../core/event-warning.ts';
import { describeFailure, isError, type MapStack } from '../../core/failure.ts';
import type { Strictness } from '../../core/handler/hooks.ts';
import type { Telemetry } from '../../core/ports.ts';
import type { CallWatch, Mistake } from './watch-calls.ts';

export interface ReportDeps {
  readonly telemetry: Pick<Telemetry, 'warn'>;
  readonly mapStack?: MapStack | undefined;
}

type EventName = Pick<InboundEvent, 'source' | 'eventId'>;

/**
 * Returns the mistakes of a run that the user has not chosen to ignore.
 *
 * @throws With `strict`, the error of the first one that it covers. A rejected call comes first, because it often causes an error result.
 */
export function reviewRun(
  { strict, ignoreWarnings = [] }: Strictness,
  calls: CallWatch,
  result: unknown,
): readonly Mistake[] {
  const error = errorIn(result);
  const all: readonly Mistake[] = [
    ...calls.mistakes(),
    ...(error === undefined ? [] : [{ warning: 'error-result' as const, error }]),
  ];
  const mistakes = all.filter(({ warning }) => !ignoreWarnings.includes(warning));
  const fatal = mistakes.find(({ warning }) => strict === true && isStrictWarning(warning));
  if (fatal !== undefined) throw fatal.error;
  return mistakes;
}

/** Returns the failure that a result reports. A response's body is left out, because it may quote the payload. */
function errorIn(result: unknown): Error | undefined {
  if (isError(result)) return result;
  const { statusCode }: { readonly statusCode?: unknown } = Object(result);
  const status = typeof statusCode === 'number' || typeof statusCode === 'string' ? Number(statusCode) : 0;
  if (!(status >= 400)) return undefined;
  return Object.assign(new Error(`the handler returned statusCode ${status}`), { name: 'ErrorResult' });
}

const MESSAGES: Readonly<Record<IgnorableWarning, string>> = {
  'error-result': 'the handler returned a failure instead of throwing it',
  'rejected-work': 'the handler returned although a work call was rejected',
  'unawaited-read': 'the handler returned before a read had finished',
  'failed-call': 'an AWS call in a step failed with status 200',
  'suspect-name': 'a name seems to lack its ID, so unrelated events may be skipped',
};

/** Logs each mistake with its cause and line, and returns the warnings. */
export const reportMistakes = (
  deps: ReportDeps,
  event: EventName,
  mistakes: readonly Mistake[],
): readonly IgnorableWarning[] =>
  mistakes.map(({ warning, error }) => {
    deps.telemetry.warn(MESSAGES[warning], { ...fieldsOf(deps, event, error), warning });
    return warning;
  });

export const reportLateCall = (deps: ReportDeps, event: EventName, error: Error): void =>
  deps.telemetry.warn(
    'a work call came after the handler had returned, and had no effect',
    fieldsOf(deps, event, error),
  );

function fieldsOf({ mapStack }: ReportDeps, { source, eventId }: EventName, error: unknown) {
  const { name: errorName, message: errorMessage, location: errorLocation } = describeFailure(error, mapStack);
  return { errorName, errorMessage, errorLocation, source, eventId };
}

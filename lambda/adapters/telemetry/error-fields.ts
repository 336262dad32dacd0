import type { EventOutcome } from '../../core/outcome.ts';
import type { Fields } from './log.ts';

/** The log fields that describe an outcome's error, if it has one. */
export function errorFields(outcome: EventOutcome): Fields | undefined {
  const error = 'error' in outcome ? outcome.error : undefined;
  if (error === undefined) return undefined;
  return {
    errorName: error.name,
    errorMessage: error.message,
    errorLocation: error.location,
    errorCauses: error.causes?.map(({ name, message }) => `${name}: ${message}`).join('\n'),
    errorStack: error.stack?.join('\n'),
  };
}

import { LOG_FIELDS } from '../../contract.ts';
import type { EventOutcome } from '../../core/outcome.ts';
import type { Fields } from './log.ts';

/** The log fields that describe an outcome's error, if it has one. */
export function errorFields(outcome: EventOutcome): Fields | undefined {
  const error = 'error' in outcome ? outcome.error : undefined;
  if (error === undefined) return undefined;
  return {
    [LOG_FIELDS.errorName]: error.name,
    [LOG_FIELDS.errorMessage]: error.message,
    [LOG_FIELDS.errorLocation]: error.location,
    [LOG_FIELDS.errorCauses]: error.causes?.map(({ name, message }) => `${name}: ${message}`).join('\n'),
    [LOG_FIELDS.errorStack]: error.stack?.join('\n'),
  };
}

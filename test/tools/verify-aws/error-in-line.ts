import { memberAt } from '../../../lambda/core/unknown-value.ts';
import { omitPayloads } from './redact.ts';

/** What a line says about an error. IDs and times would make each line distinct, and the access log has an IP address. */
const FIELDS = [
  // Oncehook's lines.
  'message eventType outcome reason operation errorName errorMessage error errorCauses errorLocation',
  // The runtime's line for an uncaught error, such as one at import.
  'message.errorType message.errorMessage',
  // Lambda's line for a timeout or a crash, and API Gateway's for a function that it could not invoke.
  'type record.phase record.status record.errorType integrationError',
].flatMap((names) => names.split(' ').map((name) => name.split('.')));

/** Returns the error that a line of a function's log or of the access log reports, or else an empty string. */
export function errorInLine(text: string): string {
  let line: unknown;
  try {
    line = JSON.parse(text);
  } catch {
    return /Error|ERROR/.test(text) ? omitPayloads(text.trim()) : '';
  }
  const isInformation = memberAt(line, 'level') === 'INFO' && memberAt(line, 'errorName') === undefined;
  const isRoutinePlatformEvent =
    memberAt(line, 'record') !== undefined && !hasFailed(memberAt(line, 'record', 'status'));
  if (isInformation || isRoutinePlatformEvent) return '';
  return (
    [...FIELDS.map((path) => memberAt(line, ...path)), firstFrame(memberAt(line, 'message', 'stackTrace'))]
      // The access log has `-` for no value.
      .flatMap((value) => (typeof value === 'string' && value !== '-' ? omitPayloads(value) : []))
      .join(': ')
      // The report would hide a position in the bundle or the runtime that is a URL.
      .replace(/file:\/\/\/var\/(task\/)?/g, '')
  );
}

const hasFailed = (status: unknown): boolean => status !== undefined && status !== 'success';

/** The frames follow the error's message, which can have several lines. */
const firstFrame = (stack: unknown): string | undefined =>
  Array.isArray(stack) ? stack.map((line) => String(line).trim()).find((line) => line.startsWith('at ')) : undefined;

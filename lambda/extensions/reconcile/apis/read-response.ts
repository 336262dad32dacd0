import { type EpochMs, epochMs } from '../../../core/time.ts';
import { valueAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { textAt } from '../../../providers/engine/read-location.ts';

/** Returns the array at a path of an API response. @throws UserError if it is missing. */
export function listAt(body: unknown, ...path: readonly string[]): readonly unknown[] {
  const list = valueAt(body, path);
  if (Array.isArray(list)) return list;
  throw unexpectedResponse(path.length === 0 ? 'list' : `list in ${path.join('.')}`);
}

/** Returns the string or integer at a path, as text. @throws UserError if it is missing. */
export function requiredTextAt(body: unknown, ...path: readonly string[]): string {
  const text = textAt({ json: path }, {}, body);
  if (text !== undefined) return text;
  throw unexpectedResponse(path.join('.'));
}

/** Returns the time at a path, given in ISO 8601 or epoch seconds. @throws UserError if it is missing. */
export function requiredTimeAt(body: unknown, ...path: readonly string[]): EpochMs {
  const text = requiredTextAt(body, ...path);
  const at = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text);
  if (Number.isFinite(at)) return epochMs(at);
  throw unexpectedResponse(`time in ${path.join('.')}`);
}

const unexpectedResponse = (missing: string): UserError =>
  new UserError(`Unexpected response from the provider's API: no ${missing}. Check the API URL, or update Oncehook.`);

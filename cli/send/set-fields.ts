/** Applies `--set path=value` to a body. */

import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isRecord, setAt } from '../../lambda/providers/engine/body-path.ts';
import { valueAt } from '../../lambda/providers/engine/read-location.ts';
import { jsonBody } from './json-body.ts';

export interface ChangedBody {
  readonly body: Uint8Array;
  /** One note for each field that was added, because its name may be misspelled. */
  readonly notes: readonly string[];
}

/** @throws UserError if an assignment is malformed or does not fit the body. */
export function setFields(body: Uint8Array, assignments: readonly string[], isForm: boolean): ChangedBody {
  if (assignments.length === 0) return { body, notes: [] };
  const json = jsonBody(body);
  const form = json === undefined && isForm ? new URLSearchParams(Buffer.from(body).toString()) : undefined;
  if (form === undefined && (typeof json !== 'object' || json === null))
    throw new UserError('--set needs a JSON body or a form.');

  const notes: string[] = [];
  for (const assignment of assignments) {
    const [, name = '', text = ''] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
    const path = name
      .replace(/\[(\d+)\]/g, '.$1')
      .replace(/^\$?\./, '')
      .split('.');
    if (path.includes(''))
      throw new UserError('--set is invalid. Expected path=value, such as data.object.amount=500.');
    const before = form === undefined ? valueAt(json, path) : (form.get(name) ?? undefined);
    if (before === undefined) notes.push(`The body had no field ${name}, so --set added it.`);
    if (form === undefined) assign(json, path, parseValue(text, before));
    else form.set(name, text);
  }
  return { body: Buffer.from(form === undefined ? stringifyJson(json) : form.toString()), notes };
}

/** Reads JSON if the text is valid JSON, but does not turn a string field into a number or a boolean. */
function parseValue(text: string, before: unknown): unknown {
  const value = jsonBody(Buffer.from(text));
  const isScalar = ['number', 'bigint', 'boolean'].includes(typeof value);
  return value === undefined || (isScalar && typeof before === 'string') ? text : value;
}

function assign(body: unknown, path: readonly string[], value: unknown): void {
  let target = body;
  for (const [depth, name] of path.entries()) {
    const parent = path.slice(0, depth).join('.') || 'The body';
    const child = depth === path.length - 1 ? value : (valueAt(target, [name]) ?? {});
    if (Array.isArray(target)) {
      if (!/^\d+$/.test(name) || Number(name) > target.length)
        throw new UserError(`--set: ${parent} has no element ${name}.`);
      target[Number(name)] = child;
    } else if (isRecord(target)) setAt(target, [name], child);
    else throw new UserError(`--set: ${parent} is not an object.`);
    target = child;
  }
}

/** Applies `--set path=value` to a body. */

import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { exceededJsonLimit } from '../../lambda/core/encoding/json-limits.ts';
import { isRecord, valueAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import { looksLikeJson } from '../../lambda/providers/engine/form.ts';
import { describeInvalidJson, jsonBody } from './json-body.ts';

export interface ChangedBody {
  readonly body: Uint8Array;
  /** One note for each field that was added or got another type, because either may be a typing mistake. */
  readonly notes: readonly string[];
}

/** @throws UserError if an assignment is malformed or does not fit the body. */
export function setFields(body: Uint8Array, assignments: readonly string[], isForm: boolean): ChangedBody {
  if (assignments.length === 0) return { body, notes: [] };
  const exceeded = [body, ...assignments].map((each) => exceededJsonLimit(Buffer.from(each))).find(Boolean);
  if (exceeded !== undefined) throw new UserError(`The body has ${exceeded}, which the receiver refuses.`);
  const json = jsonBody(body);
  const content = Buffer.from(body).toString();
  const form = json === undefined && isForm && !looksLikeJson(content) ? new URLSearchParams(content) : undefined;
  if (form === undefined && (typeof json !== 'object' || json === null)) {
    const cause = json === undefined ? describeInvalidJson(body) : 'has no fields';
    throw new UserError(`--set needs a JSON body or a form, and the body ${cause}.`);
  }

  const notes: string[] = [];
  for (const assignment of assignments) {
    const [, name = '', text = ''] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
    const path = parsePath(name, json);
    if (path.includes(''))
      throw new UserError('--set is invalid. Expected path=value, such as data.object.amount=500.');
    const before = form === undefined ? valueAt(json, path) : (form.get(name) ?? undefined);
    if (before === undefined) notes.push(`The body had no field ${name}, so --set added it.`);
    if (form === undefined) {
      const value = parseValue(text, before);
      assign(json, path, value);
      notes.push(...typeNotes(name, text, before, value));
    } else form.set(name, text);
  }
  return { body: Buffer.from(form === undefined ? stringifyJson(json) : form.toString()), notes };
}

/** Splits `a.b[0][c]["d.e"]` into its names. Brackets are part of a name if the body has a field with that name. */
function parsePath(name: string, body: unknown): readonly string[] {
  const dotted = name
    .replace(/\[(\d+)\]/g, '.$1')
    .replace(/^\$?\./, '')
    .split('.');
  const isLiteral = dotted.some((part, n) => part.includes('[') && valueAt(body, dotted.slice(0, n + 1)) !== undefined);
  if (isLiteral) return dotted;
  // The capture group puts the names in brackets at the odd positions.
  return name
    .replace(/^\$?\.|^\$(?=\[)/, '')
    .split(/\[([^[\]]+)\]/)
    .flatMap((part, n, all) => {
      if (n % 2 === 1) return part.replace(/^(["'])(.*)\1$/s, '$2');
      return part === '' && all.length > 1 ? [] : (n === 0 ? part : part.replace(/^\./, '')).split('.');
    });
}

/** Text that is not JSON, but was probably meant as an object, array, boolean, null or number. */
const NEARLY_JSON = /^([[{]|(true|false|null|none|[-+]?\d+([,_]\d+)+(\.\d+)?)$)/i;

/** Reports a value whose type is probably unintended. It is still sent, because a test may need a wrong type. */
function typeNotes(name: string, text: string, before: unknown, value: unknown): readonly string[] {
  const isQuoted = typeof value === 'string' && value !== text;
  if (isQuoted || value === null) return [];
  const cause = value === text ? ', because the value is not valid JSON' : '';
  if (before === undefined || before === null)
    return value === text && NEARLY_JSON.test(text) ? [`--set stored ${name} as a string${cause}.`] : [];
  const [from, to] = [typeOf(before), typeOf(value)];
  return from === to ? [] : [`--set changed ${name} from ${from} to ${to}${cause}.`];
}

function typeOf(value: unknown): string {
  if (typeof value === 'object') return Array.isArray(value) ? 'an array' : 'an object';
  return typeof value === 'bigint' ? 'a number' : `a ${typeof value}`;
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

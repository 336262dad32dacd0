/** Describes what a commit did, as text for an operator. Values appear as DynamoDB stores them, so numbers are exact. */
import type { AttributeValue, Item } from '../../../core/encoding/attribute-value.ts';
import { cutText } from '../../../core/encoding/cut-text.ts';
import { encodeStoredValue } from '../../../core/encoding/stored-value.ts';
import type { CommitRecord } from '../../../core/inbox/commit-record.ts';
import type { Committed, EncodedWrite } from '../../../core/inbox/commit-request.ts';
import { finishedSteps } from '../../../core/inbox/step-record.ts';
import { fieldsOf } from '../../../core/unknown-value.ts';

export interface WriteEffect {
  readonly operation: string;
  readonly table: string;
  /** Such as `accountId = "cus_7"`. Empty for a `Put` to a table whose key the stack does not know. */
  readonly key: string;
  /** An update expression with its values filled in, or the other attributes of a `Put`. Empty for a `Delete`. */
  readonly change: string;
}

/** The effects of one application. A text that was shortened ends with `…`. */
export interface Effects extends CommitRecord {
  /** `null` for a SQL handler, whose writes are not recorded. */
  readonly writes: readonly WriteEffect[] | null;
  /** `result` is empty if the step had none. */
  readonly steps: readonly { readonly name: string; readonly result: string }[];
  readonly messages: readonly { readonly id: string; readonly topic: string; readonly payload: string }[];
  /** How many writes, steps and messages did not fit. */
  readonly omitted: number;
}

/** Finds the name by which handlers know a table, and its key attributes if the stack knows them. */
export type DescribeTable = (table: string) => { readonly name: string; readonly key: readonly string[] };

/** Room for the 100 items of a full commit with short values. Every later write to the record is billed for them. */
export const MAX_EFFECTS_BYTES = 24 * 1024;

/** The characters of each text and the entries of each list, tried in this order until the effects fit. */
const LIMITS = [
  [2000, Number.POSITIVE_INFINITY],
  [300, Number.POSITIVE_INFINITY],
  [80, 100],
  [80, 40],
  [80, 5],
] as const;

export function buildEffects({ application, writes, steps, messages }: Committed, tableOf: DescribeTable): Effects {
  const all: Effects = {
    ...application,
    writes:
      writes?.filter(({ operation }) => operation !== 'ConditionCheck').map((each) => describeWrite(each, tableOf)) ??
      null,
    steps: finishedSteps(steps)
      .toSorted(([, a], [, b]) => a.finishedAt.localeCompare(b.finishedAt))
      .map(([name, { value }]) => ({ name, result: describeResult(value) })),
    messages,
    omitted: 0,
  };
  for (const [characters, entries] of LIMITS) {
    const effects = shorten(all, characters, entries);
    if (Buffer.byteLength(JSON.stringify(effects)) <= MAX_EFFECTS_BYTES) return effects;
  }
  return shorten(all, 0, 0);
}

function shorten({ writes, steps, messages, ...rest }: Effects, characters: number, entries: number): Effects {
  const cut = (text: string): string => (text.length <= characters ? text : `${cutText(text, characters)}…`);
  return {
    ...rest,
    writes:
      writes?.slice(0, entries).map((each) => ({ ...each, key: cut(each.key), change: cut(each.change) })) ?? null,
    steps: steps.slice(0, entries).map(({ name, result }) => ({ name, result: cut(result) })),
    messages: messages.slice(0, entries).map(({ id, topic, payload }) => ({ id, topic, payload: cut(payload) })),
    omitted: [writes ?? [], steps, messages].reduce((sum, { length }) => sum + Math.max(0, length - entries), 0),
  };
}

function describeWrite({ operation, table, attributes, input }: EncodedWrite, tableOf: DescribeTable): WriteEffect {
  const { name, key } = tableOf(table);
  const list = (isKey: boolean): string =>
    Object.entries(attributes)
      .filter(([attribute]) => (operation !== 'Put' || key.includes(attribute)) === isKey)
      .map(([attribute, value]) => `${attribute} = ${describeValue(value)}`)
      .join(', ');
  return { operation, table: name, key: list(true), change: operation === 'Update' ? fillIn(input) : list(false) };
}

/** Replaces placeholders in one pass, so that a value which looks like a placeholder stays as it is. */
function fillIn(input: EncodedWrite['input']): string {
  // An encoded write has the shape of DynamoDB's request.
  const names = fieldsOf(input['ExpressionAttributeNames']) as Readonly<Record<string, string>>;
  const values = fieldsOf(input['ExpressionAttributeValues']) as Item;
  return String(input['UpdateExpression'] ?? '').replaceAll(/[#:]\w+|\s+/g, (word) => {
    const value = values[word];
    return value === undefined ? (names[word] ?? (word.trim() || ' ')) : describeValue(value);
  });
}

function describeResult(result: unknown): string {
  const { value, json }: Partial<Item> = encodeStoredValue(result, 'the result', 0);
  if (json !== undefined && 'S' in json) return json.S;
  return value === undefined ? '' : describeValue(value);
}

/** JSON, except that sets are in PartiQL's `<<…>>` and bytes are `base64(…)`. */
export function describeValue(value: AttributeValue): string {
  const set = (members: readonly AttributeValue[]): string => `<<${members.map(describeValue).join(', ')}>>`;
  if ('S' in value) return JSON.stringify(value.S);
  if ('N' in value) return value.N;
  if ('B' in value) return `base64(${Buffer.from(value.B).toString('base64')})`;
  if ('BOOL' in value) return String(value.BOOL);
  if ('NULL' in value) return 'null';
  if ('SS' in value) return set(value.SS.map((S) => ({ S })));
  if ('NS' in value) return set(value.NS.map((N) => ({ N })));
  if ('BS' in value) return set(value.BS.map((B) => ({ B })));
  if ('L' in value) return `[${value.L.map(describeValue).join(', ')}]`;
  const members = Object.entries(value.M).map(([name, member]) => `${JSON.stringify(name)}: ${describeValue(member)}`);
  return `{${members.join(', ')}}`;
}

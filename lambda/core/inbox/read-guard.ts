/**
 * Optimistic concurrency for `work.get`: each read becomes a condition of the commit.
 *
 * A guard on an item that the handler writes prevents a lost update. A guard on an item that it only reads prevents
 * write skew. Guards compare the values as DynamoDB returned them, because a decimal may not survive a JavaScript number.
 */
import type { AttributeValue, Item } from '../encoding/attribute-value.ts';
import { sha256Hex } from './inbox-key.ts';

/** The item and attributes that a handler asked for. */
export interface ReadTarget {
  readonly table: string;
  readonly key: Item;
  readonly attributes: readonly string[];
}

/** A completed read. `item` is `undefined` if it did not exist. */
export interface ReadGuard extends ReadTarget {
  readonly item: Item | undefined;
}

/** Looks at own properties only, because an attribute can be named `constructor`. */
export const attributeOf = (item: Item, name: string): AttributeValue | undefined =>
  Object.hasOwn(item, name) ? item[name] : undefined;

/** A hash that is equal for two reads of the same target exactly if they saw the same values. */
export function digestOf({ table, key, attributes, item }: ReadGuard): string {
  const seen = item === undefined ? null : attributes.map((name) => canonical(attributeOf(item, name)));
  return sha256Hex(JSON.stringify([table, canonical({ M: key }), attributes, seen]));
}

/** Whether a guard holds for the item's current state. */
export const holdsFor = (guard: ReadGuard, item: Item | undefined): boolean =>
  digestOf(guard) === digestOf({ ...guard, item });

/**
 * Returns a form of the value that can be compared, by sorting maps and sets. DynamoDB returns their members in no
 * fixed order.
 */
function canonical(value: AttributeValue | undefined): unknown {
  if (value === undefined) return null;
  if ('M' in value)
    return {
      M: Object.keys(value.M)
        .sort()
        .map((name) => [name, canonical(value.M[name])]),
    };
  if ('L' in value) return value.L.map(canonical);
  if ('SS' in value) return { SS: value.SS.toSorted() };
  if ('NS' in value) return { NS: value.NS.toSorted() };
  if ('BS' in value) return { BS: value.BS.map(base64).sort() };
  return 'B' in value ? { B: base64(value.B) } : value;
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

type Input = Readonly<Record<string, unknown>>;

/** Adds the guards of one item to the condition of a transaction item. */
export function withGuards(input: Input, guards: readonly ReadGuard[]): Input {
  // The input has the shape of DynamoDB's request.
  const names = { ...(input['ExpressionAttributeNames'] as Record<string, string> | undefined) };
  const values = { ...(input['ExpressionAttributeValues'] as Item | undefined) };
  const clauses = guards.flatMap(({ key, attributes, item }) => {
    const keyName = addPlaceholder(names, '#', Object.keys(key)[0] ?? '');
    if (item === undefined) return [`attribute_not_exists(${keyName})`];
    const unchanged = attributes.map((attribute) => {
      const name = addPlaceholder(names, '#', attribute);
      const value = attributeOf(item, attribute);
      return value === undefined ? `attribute_not_exists(${name})` : `${name} = ${addPlaceholder(values, ':', value)}`;
    });
    return [`attribute_exists(${keyName})`, ...unchanged];
  });
  const own = input['ConditionExpression'];
  return {
    ...input,
    ConditionExpression: [...(typeof own === 'string' ? [parenthesized(own.trim())] : []), ...clauses].join(' AND '),
    ExpressionAttributeNames: names,
    ...(Object.keys(values).length === 0 ? {} : { ExpressionAttributeValues: values }),
  };
}

function addPlaceholder<Value>(placeholders: Record<string, Value>, sign: '#' | ':', value: Value): string {
  let n = 0;
  while (`${sign}read${n}` in placeholders) n += 1;
  placeholders[`${sign}read${n}`] = value;
  return `${sign}read${n}`;
}

/** DynamoDB rejects redundant parentheses, so a condition that is already enclosed stays as it is. */
function parenthesized(condition: string): string {
  let depth = 0;
  for (const character of condition.slice(0, -1)) {
    if (character === '(') depth += 1;
    if (character === ')') depth -= 1;
    if (depth === 0) return `(${condition})`;
  }
  return condition;
}

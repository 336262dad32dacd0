import type { AttributeValue } from '../../core/encoding/attribute-value.ts';
import { OncehookError } from '../../core/errors.ts';
import type { EncodedWrite } from '../../core/inbox/commit-request.ts';

/** Returns a table's key attributes. They are known for tables defined in the stack, but not for imported ones. */
export type KeysOf = (table: string) => readonly string[] | undefined;

export const invalidWork = (message: string): OncehookError =>
  new OncehookError('INVALID_WORK', message, { retryable: false });

/** Returns the table name from a name or an ARN. */
export const tableName = (nameOrArn: string): string => nameOrArn.replace(/^arn:[^/]*:table\//, '');

/** The stack of each write's call, by the write's `input`, which copies of the write share. */
const CALLS = new WeakMap<object, Error>();

/** Returns an error whose stack starts at the write's call, or `undefined` if the write only guards a read. */
export const callOf = ({ input }: EncodedWrite): Error | undefined => CALLS.get(input);

export interface Writes {
  /** Adds all of the writes, or none. @param call See {@link callOf}. */
  add(writes: readonly EncodedWrite[], call: Error): void;
  readonly items: readonly EncodedWrite[];
}

/**
 * Collects a handler's writes. A write that would make DynamoDB reject the whole transaction throws immediately, so that
 * the stack trace points to the offending line.
 */
export function createWrites(reservedTables: readonly string[], keysOf: KeysOf): Writes {
  const items: EncodedWrite[] = [];
  return {
    items,
    add(writes, call) {
      const earlier = [...items];
      for (const write of writes) {
        const table = tableName(write.table);
        if (reservedTables.includes(table)) {
          throw invalidWork(`work.write: table ${table} is internal to Oncehook; use work.emit for messages`);
        }
        if (earlier.some((other) => isSameItem(write, other, keysOf))) {
          throw invalidWork(
            `work.write: a second write to one item of table ${table} (key ${keyNames(write, keysOf)}); combine them into one`,
          );
        }
        earlier.push(write);
        CALLS.set(write.input, call);
      }
      items.push(...writes);
    },
  };
}

/** The names of a write's key attributes, or `undefined` for a `Put` on an imported table. */
export const keyNamesIn = (
  { operation, table, attributes }: EncodedWrite,
  keysOf: KeysOf,
): readonly string[] | undefined => (operation === 'Put' ? keysOf(tableName(table)) : Object.keys(attributes));

// A Put does not say which of its attributes form the key. The key comes from the table's definition, or from another
// write to the table that has a Key. If neither is available, DynamoDB detects two Puts of the same item.
function keyNamesOf(write: EncodedWrite, other: EncodedWrite, keysOf: KeysOf): readonly string[] | undefined {
  if (write.operation !== 'Put') return Object.keys(write.attributes);
  if (other.operation !== 'Put') return Object.keys(other.attributes);
  return keysOf(tableName(write.table));
}

function isSameItem(write: EncodedWrite, other: EncodedWrite, keysOf: KeysOf): boolean {
  if (tableName(write.table) !== tableName(other.table)) return false;
  const names = keyNamesOf(write, other, keysOf);
  return names?.every((name) => isSameKey(write.attributes[name], other.attributes[name])) ?? false;
}

const keyNames = (write: EncodedWrite, keysOf: KeysOf): string =>
  (keysOf(tableName(write.table)) ?? keyNamesIn(write, keysOf) ?? ['unknown']).join(', ');

// A key attribute is a string, a number or binary.
export function isSameKey(one: AttributeValue | undefined, other: AttributeValue | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  if ('S' in one && 'S' in other) return one.S === other.S;
  if ('N' in one && 'N' in other) return one.N === other.N;
  return 'B' in one && 'B' in other && Buffer.from(one.B).equals(other.B);
}

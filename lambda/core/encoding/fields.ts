import { type EpochMs, epochMs } from '../time.ts';

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Creates typed readers for the fields of a stored row or a message.
 *
 * @param unreadable Creates the error for an invalid field. Its argument names the field, but never the value.
 */
export function createFieldReader(unreadable: (what: string) => Error) {
  function text(fields: Fields, name: string): string {
    const value = fields[name];
    if (typeof value !== 'string') throw unreadable(`no string in ${name}`);
    return value;
  }
  function count(fields: Fields, name: string): number {
    const value = fields[name];
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
    throw unreadable(`no whole number in ${name}`);
  }
  const time = (fields: Fields, name: string): EpochMs => epochMs(count(fields, name));
  const optional = <Value>(fields: Fields, name: string, read: (fields: Fields, name: string) => Value) =>
    fields[name] === undefined ? undefined : read(fields, name);
  return { text, count, time, optional };
}

/** Leaves out the fields whose value is `undefined`, which DynamoDB cannot store. */
export function withoutUndefined(fields: Fields): Fields {
  const defined: Record<string, unknown> = {};
  for (const name in fields) if (fields[name] !== undefined) defined[name] = fields[name];
  return defined;
}

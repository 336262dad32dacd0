import { UserError } from '../core/user-error.ts';
import { tables } from './tables.ts';

/** A DynamoDB action that handlers can be granted on a table, without the `dynamodb:` prefix. */
export type TableAction =
  | 'PutItem'
  | 'UpdateItem'
  | 'DeleteItem'
  | 'ConditionCheckItem'
  | 'GetItem'
  | 'BatchGetItem'
  | 'Query';

/** A key attribute. A name alone means type `S`. */
export type KeyAttribute = string | { readonly name: string; readonly type: 'S' | 'N' | 'B' };

/** A table for the construct to create, or the name of an existing table to import. */
export type TableDefinition = { readonly actions?: readonly TableAction[] } & (
  | { readonly partitionKey: KeyAttribute; readonly sortKey?: KeyAttribute }
  | { readonly import: string }
);

export type TableDefinitions = Readonly<Record<string, TableDefinition>>;

const DEFINITIONS = /* @__PURE__ */ Symbol.for('oncehook.tableDefinitions');

/**
 * Declares tables and returns their names by key. The construct creates or imports them if the entry module exports the
 * result as `tables`.
 *
 * @deprecated Pass CDK tables in the construct's `tables` prop, and import `tables` from `oncehook`.
 */
export function defineTables<const T extends TableDefinitions>(
  definitions: T,
): { readonly [Key in Extract<keyof T, string>]: string } {
  const problems = Object.entries(definitions).flatMap(([key, definition]) =>
    problemsOf(definition).map((problem) => `table ${key}: ${problem}`),
  );
  if (problems.length > 0) throw new UserError(problems.join('\n'));

  const getters = Object.keys(definitions).map((key) => [key, { enumerable: true, get: () => tables[key] }]);
  return Object.create(Object.prototype, { ...Object.fromEntries(getters), [DEFINITIONS]: { value: definitions } });
}

/** The definitions behind a result of {@link defineTables}, or `undefined` for any other value. */
export const describeTables = (value: unknown): TableDefinitions | undefined =>
  Object.getOwnPropertyDescriptor(value ?? {}, DEFINITIONS)?.value;

/** The construct validates keys and actions. */
function problemsOf(definition: TableDefinition): readonly string[] {
  const known = 'import' in definition ? ['import', 'actions'] : ['partitionKey', 'sortKey', 'actions'];
  const required = 'import' in definition ? definition.import : definition.partitionKey;
  const name = typeof required === 'object' ? required.name : required;
  return [
    ...Object.keys(definition).flatMap((option) =>
      known.includes(option) ? [] : `unknown option ${option}; the options are ${known.join(', ')}`,
    ),
    ...((name ?? '') === '' ? [`${known[0]} needs a name`] : []),
  ];
}

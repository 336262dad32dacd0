import { type Attribute, AttributeType, type ITable, type TablePropsV2, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Construct } from 'constructs';
import type { KeyAttribute, TableAction, TableDefinitions } from '../../lambda/authoring/define-tables.ts';
import type { OncehookProps } from '../props.ts';

/** The four operations of a transaction, and reads by key. */
export const DEFAULT_ACTIONS: readonly TableAction[] = [
  'PutItem',
  'UpdateItem',
  'DeleteItem',
  'ConditionCheckItem',
  'GetItem',
  'Query',
];

/** A table that handlers use as `tables.<key>`. */
export interface UserTable {
  readonly key: string;
  readonly table: ITable;
  readonly actions: readonly TableAction[];
}

/** Normalizes the two forms that the `tables` prop accepts. */
export const readTables = (tables: OncehookProps['tables'] = {}): readonly UserTable[] =>
  Object.entries(tables).map(([key, given]) =>
    'tableArn' in given
      ? { key, table: given, actions: DEFAULT_ACTIONS }
      : { key, table: given.table, actions: given.actions },
  );

/**
 * Creates or imports the tables declared with `defineTables`. Their construct IDs match those in stacks that are
 * already deployed, so that the tables are not replaced.
 */
export function addDefinedTables(
  storage: Construct,
  definitions: TableDefinitions,
  common: Partial<TablePropsV2>,
): readonly UserTable[] {
  const scope = new Construct(storage, 'Tables');
  return Object.entries(definitions).map(([key, definition]) => ({
    key,
    actions: definition.actions ?? DEFAULT_ACTIONS,
    table:
      'import' in definition
        ? TableV2.fromTableName(scope, key, definition.import)
        : new TableV2(scope, key, {
            ...common,
            partitionKey: toAttribute(definition.partitionKey),
            ...(definition.sortKey !== undefined && { sortKey: toAttribute(definition.sortKey) }),
          }),
  }));
}

const TYPES = { S: AttributeType.STRING, N: AttributeType.NUMBER, B: AttributeType.BINARY } as const;

const toAttribute = (key: KeyAttribute): Attribute =>
  typeof key === 'string' ? { name: key, type: TYPES.S } : { name: key.name, type: TYPES[key.type] };

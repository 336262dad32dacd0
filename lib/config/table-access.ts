import type { ITable } from 'aws-cdk-lib/aws-dynamodb';
import type { OncehookProps, TableAction } from '../props.ts';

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

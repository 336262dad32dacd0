/** The `--table` flag, which gives the key schema of an imported table or of one of its indexes. */

import { InvalidArgumentError } from 'commander';
import { UserError } from '../../../lambda/core/user-error.ts';
import { startWith } from '../base/start-with.ts';
import { attributeType, type KeySchema, keyAttributesOf, type TableKeys } from '../stack/template/table-specs.ts';

/** One use of the flag. */
export interface TableFlag {
  readonly table: string;
  readonly index: string | undefined;
  readonly keys: KeySchema;
}

const KEY = '([^,:=]+)(?::([SNB]))?';
const VALUE = new RegExp(`^([^=/]+)(?:/([^=/]+))?=${KEY}(?:,${KEY})?$`);

export function parseTableFlag(text: string, before: readonly TableFlag[] = []): readonly TableFlag[] {
  const [, table, index, partition, partitionType, sort, sortType] = VALUE.exec(text) ?? [];
  if (table === undefined || partition === undefined) {
    throw new InvalidArgumentError(
      'Expected a value like orders=customerId,placedAt:N, or orders/byStatus=status for an index. Use :N for number and :B for binary.',
    );
  }
  const keyOf = (name: string, type = 'S') => ({ name, type: attributeType(type) });
  const keys = {
    partition: keyOf(partition, partitionType),
    sort: sort === undefined ? undefined : keyOf(sort, sortType),
  };
  return [...before, { table, index, keys }];
}

/**
 * Groups the flags by table. A later flag replaces an earlier one for the same table or index.
 *
 * @throws UserError for an index without its table, or an attribute with two types.
 */
export function toImportedTables(flags: readonly TableFlag[]): Readonly<Record<string, TableKeys>> {
  const names = [...new Set(flags.map(({ table }) => table))];
  return Object.fromEntries(names.map((name) => [name, toTable(name, flags)]));
}

function toTable(name: string, flags: readonly TableFlag[]): TableKeys {
  const own = flags.filter(({ table }) => table === name);
  const keys = own.findLast(({ index }) => index === undefined)?.keys;
  if (keys === undefined) {
    const command = startWith('--table', `${name}=PARTITION,SORT`);
    throw new UserError(
      `An index of ${name} needs the one or two keys of its table. Replace PARTITION,SORT with their names, and run: ${command}`,
    );
  }
  const indexes = Object.fromEntries(own.flatMap(({ index, keys }) => (index === undefined ? [] : [[index, keys]])));
  const attributes = [keys, ...Object.values(indexes)].flatMap(keyAttributesOf);
  for (const { name: attribute, type } of attributes) {
    const other = attributes.find((each) => each.name === attribute && each.type !== type);
    if (other !== undefined)
      throw new UserError(`--table ${name}: ${attribute} is given as both ${type} and ${other.type}.`);
  }
  return { ...keys, indexes };
}

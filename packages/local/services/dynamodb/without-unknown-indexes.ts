import { startWith } from '../../base/start-with.ts';
import type { TableSpec } from '../../stack/template/table-specs.ts';

/**
 * Removes the indexes that the embedded DynamoDB does not support, with a warning, so that they do not prevent startup.
 */
export function withoutUnknownIndexes(table: TableSpec, warn: (text: string) => void): TableSpec {
  const { LocalSecondaryIndexes: local = [], GlobalSecondaryIndexes: global = [], ...create } = table.create;
  const known = global.filter(({ Projection: projection }) => projection?.ProjectionType !== 'INCLUDE');
  for (const index of [...local, ...global]) {
    if (known.includes(index)) continue;
    warn(
      `${table.logicalId} was created without the unsupported index ${index.IndexName}. To query it, use DynamoDB Local with: ${startWith('--dynamodb', 'URL')}`,
    );
  }
  return { ...table, create: { ...create, ...(known.length > 0 && { GlobalSecondaryIndexes: known }) } };
}

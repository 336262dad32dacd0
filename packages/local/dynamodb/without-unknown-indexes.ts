import type { TableSpec } from '../template/table-specs.ts';

/** A table as the embedded DynamoDB can have it: an index that it does not know is no reason not to start. */
export function withoutUnknownIndexes(table: TableSpec, warn: (text: string) => void): TableSpec {
  const { LocalSecondaryIndexes: local = [], GlobalSecondaryIndexes: global = [], ...create } = table.create;
  const known = global.filter(({ Projection: projection }) => projection?.ProjectionType !== 'INCLUDE');
  for (const index of [...local, ...global]) {
    if (known.includes(index)) continue;
    warn(
      `${table.logicalId} was created without the unsupported index ${index.IndexName}. To query it, use DynamoDB Local with --dynamodb URL.`,
    );
  }
  return { ...table, create: { ...create, ...(known.length > 0 && { GlobalSecondaryIndexes: known }) } };
}

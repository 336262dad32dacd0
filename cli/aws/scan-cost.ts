import { plural } from '../base/printable.ts';

/** A table's size. DynamoDB updates it about every six hours. */
export interface TableSize {
  readonly items: number;
  readonly bytes: number;
}

/**
 * One read unit covers 8 KB of an eventually consistent scan.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/read-write-operations.html
 */
const BYTES_PER_UNIT = 8 * 1024;

/** The on-demand price in us-east-1. @see https://aws.amazon.com/dynamodb/pricing/on-demand/ */
const DOLLARS_PER_UNIT = 0.125 / 1e6;

const readUnitsOf = ({ bytes }: TableSize): number => Math.ceil(bytes / BYTES_PER_UNIT);

/** Whether a scan costs less than a cent. */
export const isCheapScan = (size: TableSize): boolean => readUnitsOf(size) * DOLLARS_PER_UNIT < 0.01;

/** Describes a scan's size and cost, for the operator to read before it starts. */
export function describeScan(table: string, size: TableSize): string {
  const readUnits = readUnitsOf(size);
  const price = isCheapScan(size) ? 'under $0.01' : `about $${(readUnits * DOLLARS_PER_UNIT).toFixed(2)}`;
  return (
    `A scan reads the whole ${table}: about ${plural(size.items, 'row')}, ${plural(readUnits, 'read unit')}, ${price} ` +
    'on demand in us-east-1 (table size is updated every six hours).'
  );
}

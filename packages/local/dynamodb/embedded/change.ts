import type { Item } from './attribute-value.ts';

/** An item that was written or deleted. */
export interface Change extends Circumstances {
  readonly table: string;
  readonly key: string;
  readonly old: Item | undefined;
  readonly now: Item | undefined;
}

export interface Circumstances {
  /** Its place among all changes, of any table, from 1. */
  readonly n: number;
  readonly atMs: number;
  /** Whether the item went because its time to live was over. */
  readonly isExpiry: boolean;
}

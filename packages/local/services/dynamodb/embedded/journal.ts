import { appendFileSync, existsSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { DATA_VERSION, damagedFile, requireVersion } from '../../../base/data-format.ts';
import { replaceFile } from '../../../base/write-file.ts';
import { writeJson } from '../../../gateway/protocols/json-response.ts';
import type { Item } from './attribute-value.ts';
import { readJson } from './read-json.ts';

/** One journal entry. Replaying the entries in order rebuilds the tables. */
export type Entry =
  | {
      readonly kind: 'action';
      readonly action: string;
      readonly input: object;
      /** Absent if an earlier release wrote the entry. */
      readonly atMs?: number;
    }
  | {
      readonly kind: 'change';
      readonly n: number;
      readonly atMs: number;
      readonly table: string;
      readonly key: string;
      /** Left out when the item was deleted. */
      readonly item?: Item;
      readonly isExpiry: boolean;
    };

export interface Journal {
  readonly entries: readonly Entry[];
  /** Whether the tables of the data folder's DynamoDB Local database have already been imported into the journal. */
  readonly hasImported: boolean;
}

/** The journal's first line, which carries the format version. It is a `ListTables` action, so replaying it changes nothing. */
const HEADER = { v: DATA_VERSION, kind: 'action', action: 'ListTables', input: {} } as const;

type Line = Entry & { readonly v?: number; readonly hasImported?: boolean };

/**
 * Reads a journal, ignoring a partially written last line.
 *
 * @throws UserError if it is damaged or has a newer format.
 */
export function readJournal(file: string): Journal {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  const parsed = lines.map((text) => {
    const line = parseLine(text);
    requireVersion(file, line?.v);
    if (line?.kind !== 'action' && line?.kind !== 'change') throw damagedFile(file);
    return line;
  });
  return { entries: parsed.filter(({ v }) => v === undefined), hasImported: parsed[0]?.hasImported === true };
}

function parseLine(text: string): Line | undefined {
  try {
    return readJson(text) as Line;
  } catch {
    return undefined;
  }
}

/** Appends all entries of one request in a single write, so that killing the process cannot split them. */
export function appendToJournal(file: string, entries: readonly Entry[]): void {
  const { size } = statSync(file);
  try {
    appendFileSync(file, textOf(entries));
  } catch (error) {
    // A full disk can take the first entries of a transaction, and refuse the rest.
    truncateSync(file, size);
    throw error;
  }
}

/** Replaces the journal atomically. */
export function rewriteJournal(file: string, { entries, hasImported }: Journal): void {
  replaceFile(file, textOf([{ ...HEADER, hasImported }, ...entries]));
}

const textOf = (entries: readonly Line[]): string => entries.map((entry) => `${writeJson(entry)}\n`).join('');

/**
 * Compacts the journal. Keeps every change that is still within stream retention, and each item's last change before
 * that.
 *
 * @param oldest the start of the stream retention window, in epoch milliseconds
 */
export function compact(entries: readonly Entry[], oldest: number): readonly Entry[] {
  const seen = new Set<string>();
  return entries
    .toReversed()
    .filter((entry, n) => {
      // Always keep the last entry. Sequence numbers continue from it, and stream consumers store their position by
      // number.
      if (entry.kind === 'action' || entry.atMs > oldest || n === 0) return true;
      const itemId = JSON.stringify([entry.table, entry.key]);
      if (seen.has(itemId)) return false;
      seen.add(itemId);
      return entry.item !== undefined;
    })
    .reverse();
}

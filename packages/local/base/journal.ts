import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { DATA_VERSION, damagedFile, requireVersion } from './data-format.ts';
import { replaceFile, writing } from './write-file.ts';

export type JournalEntry = Readonly<Record<string, unknown>>;

export interface Journal {
  /** Stores and applies a new entry. */
  add(entry: JournalEntry): void;
  /** Removes every other entry from the file. */
  keepOnly(entries: readonly JournalEntry[]): void;
}

/**
 * Opens a file of JSON lines in the `--data` folder, and passes its entries to `apply`. Without a folder, new entries
 * are only applied.
 *
 * @param isKept Older entries for which it returns `false` are removed from the file.
 * @throws UserError if the file is damaged, has a newer format or cannot be written.
 */
export function openJournal(
  directory: string | undefined,
  name: string,
  apply: (entry: JournalEntry) => void,
  isKept: (entry: JournalEntry) => boolean = () => true,
): Journal {
  if (directory === undefined) return { add: apply, keepOnly() {} };
  const file = join(directory, name);
  const kept = existsSync(file) ? readEntries(file).filter(isKept) : [];
  const keepOnly: Journal['keepOnly'] = (entries) =>
    replaceFile(file, [{ v: DATA_VERSION }, ...entries].map(toLine).join(''));
  keepOnly(kept);
  for (const entry of kept) apply(entry);
  return {
    add(entry) {
      writing(file, () => appendFileSync(file, toLine(entry), { mode: 0o600 }));
      apply(entry);
    },
    keepOnly,
  };
}

const toLine = (entry: JournalEntry): string => `${JSON.stringify(entry)}\n`;

function readEntries(file: string): readonly JournalEntry[] {
  const [header, ...entries] = parseLines(file);
  if (header?.['v'] === undefined) throw damagedFile(file);
  requireVersion(file, header['v']);
  return entries;
}

function parseLines(file: string): readonly JournalEntry[] {
  try {
    // Text after the last line break is a write that a kill or a full disk has interrupted.
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => fieldsOf(JSON.parse(line)));
  } catch {
    throw damagedFile(file);
  }
}

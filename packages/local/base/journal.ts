import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { DATA_VERSION, damagedFile, requireVersion } from './data-format.ts';
import { replaceFile, writing } from './write-file.ts';

export type JournalEntry = Readonly<Record<string, unknown>>;

/**
 * Opens a file of JSON lines in the `--data` folder, and passes its entries to `apply`. Returns a function that stores
 * and applies a new entry. Without a folder, entries are only applied.
 *
 * @param isKept Older entries for which it returns `false` are removed from the file.
 * @throws UserError if the file is damaged, has a newer format or cannot be written.
 */
export function openJournal(
  directory: string | undefined,
  name: string,
  apply: (entry: JournalEntry) => void,
  isKept: (entry: JournalEntry) => boolean = () => true,
): (entry: JournalEntry) => void {
  if (directory === undefined) return apply;
  const file = join(directory, name);
  const kept = existsSync(file) ? readEntries(file).filter(isKept) : [];
  replaceFile(file, [{ v: DATA_VERSION }, ...kept].map(toLine).join(''));
  for (const entry of kept) apply(entry);
  return (entry) => {
    writing(file, () => appendFileSync(file, toLine(entry), { mode: 0o600 }));
    apply(entry);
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

import { renameSync, writeFileSync } from 'node:fs';

/** Writes a temporary file and renames it, so that a crash leaves either the old or the new text. The mode is 0600. */
export function replaceFile(file: string, text: string): void {
  writeFileSync(`${file}.new`, text, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}

import { readFileSync } from 'node:fs';
import { UserError } from '../../../lambda/core/user-error.ts';
import { startWith } from './start-with.ts';

/** The format version of each file in a `--data` folder. Files without one are version 1. */
export const DATA_VERSION = 1;

/** Builds the error for an unreadable data file. It never quotes the file's contents, which may include secrets. */
export const damagedFile = (file: string): UserError =>
  new UserError(`${file} cannot be read. Restore it, or choose another folder: ${startWith('--data', 'DIR')}`);

/** @throws UserError for a file that a later release wrote. */
export function requireVersion(file: string, version: unknown = DATA_VERSION): void {
  if (version === DATA_VERSION) return;
  throw new UserError(
    `${file} has format version ${Number(version)}, but this emulator reads version ${DATA_VERSION}. Upgrade Oncehook, or choose another folder: ${startWith('--data', 'DIR')}`,
  );
}

/** @throws UserError unless the file is readable JSON. */
export function readDataFile(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    throw damagedFile(file);
  }
}

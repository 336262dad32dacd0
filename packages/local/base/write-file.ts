import { EventEmitter } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { oneLine, UserError } from '../../../lambda/core/user-error.ts';

/** SQLite's `READONLY`, `IOERR`, `FULL` and `CANTOPEN`, in a code's low byte. @see https://sqlite.org/rescode.html */
const REFUSED = [8, 10, 13, 14];
/** The numbers are SQLite's `FULL` and `IOERR_SHMSIZE`. */
const DISK_FULL: readonly unknown[] = ['ENOSPC', 'EDQUOT', 13, 4874];

/** Reports each write that the disk refuses, before the request that made it gets a response. */
export const refusedWrites = new EventEmitter<{ refused: [UserError] }>();

/** Runs a write. @throws UserError if the disk refuses it. Any other error is thrown as it is. */
export function writing<Result>(file: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    const { syscall, code, errcode } = fieldsOf(error);
    if (syscall === undefined && !REFUSED.includes(Number(errcode) & 0xff)) throw error;
    const advice = DISK_FULL.includes(errcode ?? code)
      ? 'the disk is full. Free some space'
      : `${oneLine(error)}. Check that its folder can be written and that the disk has space`;
    const refusal = new UserError(`cannot write ${file}: ${advice}, and start the emulator again.`);
    refusedWrites.emit('refused', refusal);
    throw refusal;
  }
}

/** Writes a temporary file and renames it, so that a crash leaves either the old or the new text. The mode is 0600. */
export function replaceFile(file: string, text: string): void {
  writing(file, () => writeFileSync(`${file}.new`, text, { mode: 0o600 }));
  writing(file, () => renameSync(`${file}.new`, file));
}

import { closeSync, fchmodSync, lstatSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/**
 * Makes git ignore the folder if it is `.oncehook`, which holds secrets and payloads. Another user, such as root in a
 * container, may own the ignore file, so it may not be writable. It is therefore kept if it works, and else replaced.
 */
export function ignoreInGit(folder: string): void {
  const file = join(folder, '.gitignore');
  if (basename(folder) !== '.oncehook' || works(file)) return;
  rmSync(file, { force: true });
  const descriptor = openSync(file, 'w');
  try {
    writeFileSync(descriptor, '*\n');
    // A strict umask hides root's file from the user's git. Some mounts refuse a change of mode, so try only then.
    if (!works(file)) fchmodSync(descriptor, 0o644);
  } finally {
    closeSync(descriptor);
  }
}

/** Whether git obeys the file. Git does not follow a link here, and usually runs as the folder's owner. */
function works(file: string): boolean {
  try {
    const found = lstatSync(file);
    const readBit = found.uid === statSync(dirname(file)).uid ? 0o400 : 0o004;
    return found.isFile() && (found.mode & readBit) !== 0 && readFileSync(file, 'utf8') === '*\n';
  } catch {
    return false;
  }
}

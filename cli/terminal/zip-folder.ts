import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type ZippableFile, zipSync } from 'fflate';

/** A ZIP archive stores local time, so this gives the same bytes in every time zone. */
const MODIFIED = new Date(1980, 0, 1, 12);
/** The ZIP format's code for Unix, whose file mode is in the upper half of an entry's attributes. */
const UNIX = 3;
/** More entries need ZIP64, which fflate does not write. */
const MAX_ENTRIES = 65_535;

/**
 * Archives a folder. The bytes depend only on the files' names, contents and executable bits. Symbolic links are
 * followed, as by `cdk deploy`. fflate compresses in JavaScript, so the version of Node.js makes no difference.
 */
export function zipFolder(folder: string): Uint8Array {
  const entries = entriesOf(folder, '');
  if (entries.length > MAX_ENTRIES) throw new Error(`it has more than ${MAX_ENTRIES} files`);
  return zipSync(Object.fromEntries(entries), { mtime: MODIFIED, os: UNIX });
}

/**
 * A recursive `readdirSync` is not used, because whether it follows a link to a folder varies with its options and with
 * the version of Node.js. A link that it skipped would leave files out of a function.
 */
const entriesOf = (folder: string, prefix: string): readonly (readonly [string, ZippableFile])[] =>
  readdirSync(folder)
    .toSorted()
    .flatMap((name) => {
      const path = join(folder, name);
      const stats = statSync(path);
      if (stats.isDirectory()) return entriesOf(path, `${prefix}${name}/`);
      // Lambda runs as another user, so everyone must be able to read the file.
      const mode = (stats.mode & 0o100) === 0 ? 0o100644 : 0o100755;
      return [[prefix + name, [readFileSync(path), { attrs: mode << 16 }]]];
    });

/** Finds and reads the data that releases have stored. `test/compat/README.md` describes the fixtures. */
import { globSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';

export const FIXTURES: string = join(import.meta.dirname, '../../compat/fixtures');

/**
 * Lists the shapes of a format: the files or folders in its folder, without their extensions.
 *
 * @throws If there is none, because the format's tests would then be skipped in silence.
 */
export function shapesOf(format: string): string[] {
  const shapes = globSync('*', { cwd: join(FIXTURES, format) }).map((file) => parse(file).name);
  if (shapes.length === 0) throw new Error(`The format ${format} has no fixture.`);
  return shapes.toSorted();
}

export const readFixture = (path: string): string => readFileSync(join(FIXTURES, path), 'utf8');

export const linesOf = (path: string): string[] => readFixture(path).match(/.+/g) ?? [];

/** JSON in which bytes are `{ $bytes: base64 }`. */
export const encodeDump = (dump: object): string =>
  `${JSON.stringify(dump, function (key, value) {
    return this[key] instanceof Uint8Array ? { $bytes: Buffer.from(this[key]).toString('base64') } : value;
  })}\n`;

export const decodeDump = (text: string) =>
  JSON.parse(text, (_key, value) => (value?.$bytes === undefined ? value : Buffer.from(value.$bytes, 'base64')));

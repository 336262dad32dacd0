/** Keeps a clone from deploying the example in place of an application that its entry module does not export. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';

const ENTRY = 'lambda/webhooks.ts';
const PARTS = ['sources', 'consumer', 'tables'];

const inClone = (path: string): string => resolve(import.meta.dirname, '../..', path);
const fileOf = (part: string): string => inClone(`lambda/handlers/${part}.ts`);

/**
 * Does nothing for an entry module other than the clone's.
 *
 * @param inputs The absolute paths of the files that the entry module imports.
 * @throws UserError if the application is in `ONCEHOOK_SOURCES`, or in files of `lambda/handlers/` that are not imported.
 */
export function requireOwnApp(entry: string, inputs: readonly string[]): void {
  if (resolve(entry) !== inClone(ENTRY)) return;
  if (process.env['ONCEHOOK_SOURCES'] !== undefined) {
    throw new UserError(
      `ONCEHOOK_SOURCES is not supported. Export that module's sources from ${ENTRY}, and unset ONCEHOOK_SOURCES.`,
    );
  }
  const parts = PARTS.filter((part) => existsSync(fileOf(part)));
  const hasLayout = parts.includes('sources') && parts.includes('consumer');
  if (!hasLayout || parts.every((part) => inputs.includes(fileOf(part)))) return;
  throw new UserError(
    [
      `${ENTRY} does not import your application in lambda/handlers/, so a deployment would remove its sources and tables. Make these lines the whole of ${ENTRY}, and synthesize again:`,
      ...parts.map((part) => `  export * from './handlers/${part}.ts';`),
    ].join('\n'),
  );
}

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';

const ENTRY = 'lambda/webhooks.ts';
const inHandlers = (name: string): string => `lambda/handlers/${name}.ts`;

/** Whether this clone has the deprecated layout: `sources.ts`, `consumer.ts` and `tables.ts` in `lambda/handlers/`. */
export const hasHandlersLayout = (): boolean =>
  ['sources', 'consumer', 'tables'].map(inHandlers).every((file) => existsSync(file));

/**
 * Returns the entry module of this repository's app. For the deprecated forms it generates one.
 *
 * @param sources A module whose `sources` replace the app's: the deprecated `ONCEHOOK_SOURCES`.
 */
export function appEntry(sources: string | undefined): string {
  if (hasHandlersLayout()) {
    return generate({
      '{ sources }': sources ?? inHandlers('sources'),
      '{ consumer }': inHandlers('consumer'),
      '{ tables }': inHandlers('tables'),
    });
  }
  return sources === undefined ? ENTRY : generate({ '*': ENTRY, '{ sources }': sources });
}

function generate(exports: Readonly<Record<string, string>>): string {
  const text = Object.entries(exports)
    .map(([names, file]) => `export ${names} from ${JSON.stringify(resolve(file))};\n`)
    .join('');
  const entry = `dist/entry-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.ts`;
  mkdirSync('dist', { recursive: true });
  // Write the file only once, because the local emulator watches it and would synthesize again after every write.
  if (!existsSync(entry)) writeFileSync(entry, text);
  return entry;
}

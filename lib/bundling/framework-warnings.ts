import { existsSync, readFileSync } from 'node:fs';
import type { Metafile } from 'esbuild';
import { packageAt } from './packages.ts';

/** The advice to print when handler code depends on its web framework. */
export const USE_FORWARD =
  'To run this code in your application, use forward(url, { secret }): see node_modules/oncehook/docs/guides/existing-app.md.';

const THROWS = 'throws outside a Next.js request';

/**
 * Framework APIs that bundle and load, but fail in Lambda. `member` is a pattern for the affected export; without
 * `member`, any import of the module gets the warning.
 */
const APIS: readonly { name: string; module: string; member?: string; effect: string }[] = [
  {
    name: 'waitUntil',
    module: '@vercel/functions',
    member: 'waitUntil',
    effect: 'does not keep Lambda running, so its work can stall or be lost',
  },
  { name: 'after', module: 'next/server', member: '(?:unstable_)?after', effect: THROWS },
  { name: 'next/cache', module: 'next/cache', effect: THROWS },
  { name: 'next/headers', module: 'next/headers', effect: THROWS },
];

/** Returns a warning for each entry of `APIS` that the application's own files import, keyed by the API's name. */
export function frameworkWarnings({ inputs }: Metafile): Readonly<Record<string, string>> {
  const own = Object.entries(inputs).filter(([file]) => packageAt(file) === undefined && existsSync(file));
  const warnings = APIS.flatMap(({ name, module, member, effect }) => {
    const files = own
      .filter(([, { imports }]) => imports.some(({ original }) => original?.replace(/\.js$/, '') === module))
      .map(([file]) => file)
      .filter((file) => member === undefined || usesMember(readFileSync(file, 'utf8'), module, member));
    const listed = `${files.slice(0, 3).join(', ')}${files.length > 3 ? ', …' : ''}`;
    return files.length === 0 ? [] : [[name, `${name} ${effect} (imported by ${listed}). ${USE_FORWARD}`]];
  });
  return Object.fromEntries(warnings);
}

/** The metafile does not list imported names, so this looks for a named import, a destructuring or a method call. */
const usesMember = (code: string, module: string, member: string): boolean =>
  new RegExp(`\\b${member}\\b[^{}]*\\}\\s*(from|=[\\s\\w]*\\()\\s*['"]${module}|\\.${member}\\(`).test(code);

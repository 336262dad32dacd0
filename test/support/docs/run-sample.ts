import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import { transformSync } from 'esbuild';
import * as oncehook from '../../../lambda/oncehook.ts';

const require = createRequire(import.meta.url);

/**
 * Compiles and runs a sample of TypeScript or JavaScript, and returns its exports. For a sample that imports the files
 * of a project, use `writeProject` instead.
 *
 * @param globals The names that the sample uses without defining them.
 * @param findModule Returns a module that the sample imports, or `undefined` for `oncehook` or an installed package.
 */
// biome-ignore lint/suspicious/noExplicitAny: as with a dynamic import, the compiler cannot see the exports
export function runSample<Exports = any>(
  source: string,
  globals: object = {},
  findModule: (name: string) => unknown = () => undefined,
): Exports {
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs', tsconfigRaw });
  return compileFunction(`${code}\nreturn module.exports;`, ['module', 'require', ...Object.keys(globals)])(
    { exports: {} },
    (name: string) => findModule(name) ?? (name === 'oncehook' ? oncehook : require(name)),
    ...Object.values(globals),
  );
}

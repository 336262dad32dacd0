import type { BuildOptions } from 'esbuild';
import type { BundlingOptions } from './options.ts';

/** `--name`, optionally followed by `:` or `=` and an argument. */
const FLAG = /^--([a-z-]+)(?:[:=](.*))?$/s;

/** Flags whose API option is an object, an array, a number or a regular expression. @see https://esbuild.github.io/api/ */
const MAPS = ['alias', 'banner', 'define', 'footer', 'loader', 'log-override', 'supported'];
const LISTS = ['conditions', 'drop', 'drop-labels', 'inject', 'main-fields', 'pure', 'resolve-extensions', 'target'];
const NUMBERS = ['line-limit', 'log-limit'];
const PATTERNS = ['mangle-props', 'reserve-props'];

/** Flags that users cannot override, because the functions depend on their values. */
const FIXED = [
  'bundle',
  'entry-names',
  'format',
  'metafile',
  'out-extension',
  'outbase',
  'outdir',
  'outfile',
  'platform',
  'splitting',
];
const HAS_OPTION = new Map([
  ['external', 'externalModules'],
  ['packages', 'nodeModules'],
  ['sourcemap', 'sourceMap'],
]);

/** Explains why a key of `esbuildArgs` is not allowed. esbuild itself reports unknown flags. */
export function flagProblems(flag: string): readonly string[] {
  const [, name] = FLAG.exec(flag) ?? [];
  if (name === undefined) return [`bundling.esbuildArgs: "${flag}" must be a flag, such as --keep-names`];
  if (HAS_OPTION.has(name)) return [`bundling.esbuildArgs: use bundling.${HAS_OPTION.get(name)} instead of --${name}`];
  return FIXED.includes(name) ? [`bundling.esbuildArgs: remove --${name}; each function is always one ES module`] : [];
}

/** Converts command-line flags to options of esbuild's API, which validates them. */
export function decodeEsbuildArgs(args: BundlingOptions['esbuildArgs'] = {}): BuildOptions {
  const options: Record<string, unknown> = {};
  for (const [flag, value] of Object.entries(args)) {
    // As in NodejsFunction, false omits the flag and an empty string is the bare flag.
    if (value === false) continue;
    const [, name = '', text = 'true'] = FLAG.exec(value === true || value === '' ? flag : `${flag}=${value}`) ?? [];
    const option = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    options[option] = decodeValue(name, text, options[option]);
  }
  return options;
}

function decodeValue(name: string, text: string, earlier: unknown): unknown {
  if (MAPS.includes(name)) {
    const [key = '', value = ''] = text.split(/=(.*)/s);
    return Object.assign({}, earlier, { [key]: name === 'supported' ? value === 'true' : value });
  }
  if (LISTS.includes(name)) return [earlier ?? [], text.split(',')].flat();
  if (NUMBERS.includes(name)) return Number(text);
  if (PATTERNS.includes(name)) return new RegExp(text);
  return text === 'true' || text === 'false' ? text === 'true' : text;
}

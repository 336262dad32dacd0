/**
 * Finds paths that start at a source file, which a bundle changes. The load check misses those that are read on first
 * use, or by a library that ignores a missing folder, as i18next does. The search reads text, so it misses computed paths.
 */
import { existsSync, realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, posix, relative } from 'node:path';
import { quote } from './advise-setting.ts';
import { isCopied } from './copy-files.ts';
import type { BundleJob } from './job.ts';
import { packageAt } from './packages.ts';
import { pathWithin, projectRoot } from './project-root.ts';

const TEXT = String.raw`[^'"\x60\\\n]*`;
const LITERAL = `(?:'${TEXT}'|"${TEXT}"|\`${TEXT}\`)`;
const OWN_FILE = String.raw`(?:__filename|(?:\w+\.)?fileURLToPath\(import\.meta\.url\))`;
const FOLDER_OF_URL = String.raw`fileURLToPath\(new URL\(['"]\./?['"], import\.meta\.url\)\)`;
const OWN_FOLDER = String.raw`__dirname|import\.meta\.dirname|(?:\w+\.)?(?:dirname\(${OWN_FILE}\)|${FOLDER_OF_URL})`;
const FOLDER_CONSTANT = new RegExp(String.raw`(?<=\bconst )\w+(?=(?:: string)? = (?:${OWN_FOLDER});?\r?$)`, 'gm');
const COMMENT_LINE = /^[ \t]*(\/\/|\/?\*).*/gm;

/** The end of a path, from the first segment with a placeholder such as `{{lng}}`, `${name}` or `*`. */
const VARIABLE_END = /(^|\/)[^/]*[{*].*/;
const HIDDEN_OR_ENV = /(^|\/)\.|\.env$/;

const literal = (path: string): string => (path.includes('${') ? `\`${path}\`` : quote(path));

/** Returns the code for a path from the project's root. */
type Rewrite = (path: string) => string;

/** Separate segments, a sum, a template and a URL. Each pattern captures what follows the folder. */
const formsOf = (folder: string): readonly { pattern: string; rewrite: Rewrite }[] => [
  { pattern: String.raw`${folder}((?:,\s*${LITERAL})+)`, rewrite: (path) => `process.cwd(), ${literal(path)}` },
  { pattern: String.raw`${folder}\s*\+\s*(${LITERAL})`, rewrite: (path) => `process.cwd() + ${literal(`/${path}`)}` },
  { pattern: String.raw`\$\{${folder}\}(${TEXT})`, rewrite: (path) => `\${process.cwd()}/${path}` },
  {
    pattern: String.raw`\bnew URL\(\s*(${LITERAL}),\s*import\.meta\.url,?\s*\)`,
    rewrite: (path) =>
      `pathToFileURL(${literal(path)})\nImport pathToFileURL from 'node:url', unless the file already does.`,
  },
];

/** `written` is the path from the source file's folder. */
function findPaths(source: string): readonly { code: string; written: string; rewrite: Rewrite }[] {
  const text = source.replaceAll(COMMENT_LINE, '');
  const folder = String.raw`(?<![\w.])(?:${[OWN_FOLDER, ...new Set(text.match(FOLDER_CONSTANT))].join('|')})`;
  return formsOf(folder).flatMap(({ pattern, rewrite }) =>
    [...text.matchAll(new RegExp(pattern, 'g'))].map(([code, literals = '']) => ({
      code: code.replaceAll(/\r?\n\s*/g, ' '),
      written: posix.join(
        '.',
        literals
          .split(/(?:^|['"`]),\s*['"`]|['"`]/)
          .filter(Boolean)
          .join('/'),
      ),
      rewrite,
    })),
  );
}

/** Returns a notice for each path that leads to a file of the project, but not in a function. It never throws. */
export async function describeSourcePaths(
  job: Pick<BundleJob, 'entry' | 'files'>,
  inputs: readonly string[],
): Promise<readonly string[]> {
  // esbuild reports real paths.
  const root = realpathSync(projectRoot(job.entry));
  const notices = new Set<string>();
  for (const input of inputs) {
    const file = pathWithin(root, input);
    if (file === undefined || packageAt(file) !== undefined || !/\.[cm]?[jt]sx?$/.test(file)) continue;
    for (const { code, written, rewrite } of findPaths(await readFile(input, 'utf8').catch(() => ''))) {
      const fixed = written.replace(VARIABLE_END, '');
      const target = pathWithin(root, join(input, '..', fixed));
      if (target === undefined || !isWorthCopying(root, target, file)) continue;
      // A bundle's folder is the function's root, so a path from there to a copied file works.
      if (isCopied(job, fixed.replace(/\/$/, ''))) continue;
      // Each notice adds to the list. If it showed the whole list, following a second notice would undo the first.
      const listing = isCopied(job, target) ? '' : `add ${quote(target)} to bundling.copyFiles, and `;
      const lines = [
        `${relative('.', input)} finds ${target} by a path from its own folder, which changes in a bundle. If a handler reads ${target}, and it holds no key, ${listing}change the code:`,
        `  from: ${code}`,
        `  to:   ${rewrite(posix.join(file, '..', written))}`,
        'Keep keys in secret(), and write only in os.tmpdir().',
      ];
      notices.add(lines.join('\n'));
    }
  }
  return [...notices];
}

/** Excludes `.env`, packages, and a folder that contains the source file. */
const isWorthCopying = (root: string, target: string, sourceFile: string): boolean =>
  !HIDDEN_OR_ENV.test(target) &&
  !target.split('/').includes('node_modules') &&
  pathWithin(join(root, target), join(root, sourceFile)) === undefined &&
  existsSync(join(root, target));

/**
 * `npm test` runs this before the type check. An owner's `Tables` and `Topics` apply to every file that is compiled with
 * them, so one misplaced file would cause hundreds of errors in the library. It refuses only what would fail later.
 */
import { globSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { findLibrary } from '../../../cli/terminal/find-library.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { isOwnerFile } from '../../support/owner-files.ts';
import { testsWithoutProject } from '../projects/projects.ts';
import { isAllowed, rowOf } from './allowed.ts';
import { importsOf } from './imports-of.ts';
import { filesNeedingRows, scriptFiles } from './library-files.ts';

const USE_VITEST = "Tests in test/app/ end in .test.ts and use Vitest, so import from 'vitest' instead of 'node:test'.";

const ADVICE = [
  'In a clone, move handlers and their modules to lambda/handlers/, CDK code and scripts to src/, and tests to test/app/. Then correct the relative imports. If your code replaces part of the example, also update test/app/webhooks.test.ts.',
  USE_VITEST,
  'For a project without these limits, run npm run init -- ../my-webhooks. If you are extending Oncehook itself, add a row to test/unit/imports/allowed.ts instead.',
];

/** The manual's consumer declares this topic for a new project, whose receipts differ from the example's. */
const RECEIPT_TOPIC = /interface Topics \{\s+'receipt\.requested'/;

function describeRowless(file: string): string {
  const problem = `${file} is among the library's files, but has no row in its import table.`;
  return RECEIPT_TOPIC.test(readFileSync(file, 'utf8'))
    ? `${problem} To fit the example's receipts, also change two fields of its Topics, to amount: number | bigint; currency?: string.`
    : problem;
}

function describeOwnerImport(file: string): readonly string[] {
  const isForbidden = (target: string): boolean => isOwnerFile(target) && !isAllowed(file, target, true);
  const code = readFileSync(file, 'utf8');
  // Parsing every file would take seconds.
  if (!code.match(/(?<=['"`])\.\.?\/[^'"`\n]+/g)?.some((path) => isForbidden(join(file, '..', path)))) return [];
  const found = importsOf(file, code).find(({ target }) => isForbidden(target));
  return found === undefined ? [] : [`${file} is among the library's files, but imports your ${found.target}.`];
}

function refuseMisplacedFiles(): void {
  const problems = [
    ...filesNeedingRows('.').flatMap((file) =>
      rowOf(file) === undefined ? describeRowless(file) : describeOwnerImport(file),
    ),
    ...scriptFiles('.').flatMap(describeOwnerImport),
  ];
  if (problems.length > 0) throw new UserError([...problems.toSorted(), ...ADVICE].join('\n'));
}

/** Vitest would report only that it found no suite. */
function refuseNodeTests(): void {
  const files = globSync('test/app/**/*.{test,spec}.ts', { exclude: ['**/node_modules'] }).filter((file) => {
    const code = readFileSync(file, 'utf8');
    return /^import .*\b(test|it|describe)\b.* from ['"]node:test['"]/m.test(code) && !code.includes('vitest');
  });
  if (files.length > 0) throw new UserError(`npm test cannot run ${files.join(', ')}. ${USE_VITEST}`);
}

function warnOfSkippedTests(): void {
  // A project inside the clone runs its own tests.
  const ignored = [
    '**/{dist,cdk.out}',
    ...globSync('{*,*/*}/package.json', { exclude: ['node_modules'] }).map(dirname),
  ];
  for (const file of testsWithoutProject('.', '**/*.{test,spec}.?(c|m)[jt]s?(x)', ignored)) {
    console.warn(`Warning: npm test does not run ${file}. Your tests go in test/app/, end in .test.ts and use Vitest.`);
  }
}

try {
  findLibrary(() => createRequire(resolve('package.json')).resolve('oncehook'));
  refuseMisplacedFiles();
  refuseNodeTests();
  warnOfSkippedTests();
} catch (error) {
  if (!(error instanceof UserError || error instanceof SyntaxError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

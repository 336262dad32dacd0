import { adviseNodeModules, quote } from './advise-setting.ts';
import type { BundleJob } from './job.ts';
import { adviseProjectFile, type Thrown } from './missing-file.ts';
import { DISABLED_FEATURES } from './node-flags.ts';
import { isPlatformPackage, packageOf } from './packages.ts';

/** How packages report that a file of theirs is missing, or that they need CommonJS's sloppy mode. */
const NEEDS_OWN_FILES =
  /ENOENT|Cannot find (module|package)|Could not (load|locate)|native|\.node\b|\.wasm\b|ReferenceError/i;

const MISSING_PACKAGE = /Cannot find (?:module|package) '([@\w][^']*)'/;
const REQUIRES_ESM = /ERR_REQUIRE_ESM/;
const UNDECLARED_ESM = /Cannot use import statement outside a module|Unexpected token 'export'/;

/** Whether no environment variable could explain the problem. */
export const isModuleProblem = (problem: string): boolean =>
  [MISSING_PACKAGE, REQUIRES_ESM, UNDECLARED_ESM].some((kind) => kind.test(problem));

/** These have other causes too, but also follow if Node.js takes an ES module for CommonJS. */
const MISREAD_ESM = /ERR_REQUIRE_CYCLE_MODULE|is a CommonJS module|does not provide an export|outside a module/;

export const OWN_FILES =
  "If the code reads your own files, such as templates, check that bundling.copyFiles has them, and open them by their paths from the project's root.";

/**
 * Returns the lines that say how to fix an error of the load check.
 *
 * @param thrower The package that threw, if the application only imported it or its dependent.
 */
export function fixFor(job: BundleJob, thrown: Thrown, thrower: string | undefined): readonly string[] {
  const { environment, bundling } = job;
  const { problem, library } = thrown;
  const options = environment['NODE_OPTIONS'] ?? '';
  // A package that needs one of the two flags often needs the other next.
  const flags = DISABLED_FEATURES.map((feature) => `--${feature}`).filter((flag) => !options.includes(flag));
  if (flags.length > 0 && [REQUIRES_ESM, UNDECLARED_ESM, MISREAD_ESM].some((kind) => kind.test(problem))) {
    const value = quote([options, ...flags].join(' ').trim());
    return [`Lambda limits how ES modules are loaded, so set NODE_OPTIONS: ${value} in the environment prop.`];
  }
  if (/Please install pg package manually/.test(problem)) {
    return [
      "Sequelize cannot find its driver in a bundle. Add `import pg from 'pg'`, and pass it: new Sequelize(url, { dialectModule: pg }).",
      'See node_modules/oncehook/docs/reference/database-clients.md#sequelize.',
    ];
  }
  if (/unable to determine transport target/.test(problem)) {
    return [
      "pino cannot find a transport in a bundle. Remove it, or pass a stream, such as pino-pretty's: pino(pretty({ sync: true })).",
      ...(environment['NODE_ENV'] === 'production'
        ? []
        : ["If your code skips the transport in production, set NODE_ENV: 'production' in the environment prop."]),
    ];
  }
  const projectFile = adviseProjectFile(job, thrown);
  if (projectFile !== undefined) return projectFile;
  if (/ENOENT.*'\/(var\/(runtime|lang|task)|opt|etc)\//.test(problem)) {
    return ['If this file exists only in Lambda or in a layer, read it on first use instead of at import.'];
  }
  if (NEEDS_OWN_FILES.test(problem)) {
    const [, missing] = MISSING_PACKAGE.exec(problem) ?? [];
    const absent = missing === undefined ? undefined : packageOf(missing);
    // No package's name starts with an underscore.
    if (absent?.startsWith('_') === true)
      return [
        `Node.js ${process.versions.node} no longer has the internal module ${absent}, so upgrade ${library ?? 'the code that imports it'}.`,
      ];
    const blamesImporter = absent === undefined || isPlatformPackage(absent) || bundling.nodeModules?.includes(absent);
    const name = blamesImporter ? (library ?? absent) : absent;
    const others = problem.includes('ENOENT') ? [OWN_FILES] : [];
    if (name !== undefined) return [adviseNodeModules(bundling, name), ...others];
    if (problem.includes("'/opt/")) return ['Add the layer that contains this file to the layers prop.'];
    return problem.includes('Cannot find module') ? ['To bundle a module, import it by a literal path.'] : others;
  }
  const guide = 'node_modules/oncehook/docs/guides/bundling.md#environment-variables-from-a-secret';
  if (thrower !== undefined && library !== 'config') {
    return [
      `The package ${thrower}${thrower === library ? '' : `, which ${library} needs,`} throws when it is imported. It may not support Node.js ${process.versions.node}, so upgrade ${library}.`,
      `If it reads process.env at import, see ${guide}.`,
    ];
  }
  const late = Object.keys(environment).filter((name) => environment[name] === null);
  return [
    `Synthesis imports the entry with the literal values of \`environment\`. These exist only after deployment: ${[...late, 'secret() values', 'table names'].join(', ')}.`,
    'If a client needs one, create it on first use:',
    '  let client: Client | undefined;',
    "  const getClient = async () => (client ??= new Client(await secret('apiKey')));",
    'If your application reads process.env at import, fill it in the handler and then import() the application:',
    "  Object.assign(process.env, JSON.parse(await secret('env')));",
    `See ${guide}.`,
    OWN_FILES,
    ...(library === 'config' ? ['Use JSON files, because config may not find the parser of another format.'] : []),
  ];
}

/** Each test does what the messages say until synthesis passes, and then runs the bundle. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type BundleOptions, bundleFunctions } from '../../lib/bundling/bundle.ts';
import { aFolder } from '../support/stack/a-folder.ts';
import { aPackage, type Files, folderWith, outputOf, SOURCES } from '../support/stack/a-project.ts';

interface Start extends Pick<BundleOptions, 'bundling'> {
  readonly environment?: Record<string, string>;
  /** Makes the change that a message asks for in words, instead of as a setting. */
  readonly edit?: (message: string) => { code?: string; bundling?: object; files?: Files } | false;
}

const IMPORTS = "import fs from 'node:fs'; import path from 'node:path';";
const SETTING = /set (\w+: .+?) in the (bundling|environment) prop/;

/** Returns the bundle's output, and the settings that were advised. Fails if a message repeats, or a setting is there. */
function follow(start: string, files: Files, { bundling, environment, edit }: Start = {}) {
  const root = folderWith({ 'package.json': '{}', ...files });
  const props = { bundling: { ...bundling }, environment: { ...environment } };
  const job = { entry: join(root, 'lambda/webhooks.ts'), runtime: 'dist/runtime', outdir: aFolder() };
  const messages: string[] = [];
  const advised: string[] = [];
  for (let code = start; ;) {
    folderWith({ 'lambda/webhooks.ts': `${IMPORTS}\n${code}\n${SOURCES}` }, root);
    try {
      const { bundles, warnings } = bundleFunctions({ ...job, ...props, target: 'host' });
      if (warnings['load-check']) throw new Error(warnings['load-check']);
      return { output: outputOf(join(bundles, 'receive'), props.environment), advised };
    } catch (error) {
      const message = String(error).replaceAll(/oncehook-load-\w+/g, '');
      expect(messages, message).not.toContain(message);
      messages.push(message);
      const edited = edit?.(message) || {};
      const [, setting, prop] = SETTING.exec(message) ?? [];
      if (setting && !edited.bundling) {
        const [target, value] = [Object(props)[prop ?? ''], new Function(`return { ${setting} }`)()];
        expect(target).not.toEqual(expect.objectContaining(value));
        Object.assign(target, value);
        advised.push(setting);
      }
      code = edited.code ?? code;
      Object.assign(props.bundling, edited.bundling);
      folderWith(edited.files ?? {}, root);
    }
  }
}

const print = (path: string) => `console.log(fs.readFileSync(${path}, 'utf8'));`;
const MAIL = { 'emails/a.txt': 'Hallo' };
const COPY_MAIL = "copyFiles: ['emails/a.txt']";
const VIEWS = aPackage('views', "module.exports = (file) => require('fs').readFileSync(file, 'utf8');");

describe("a project's file", () => {
  it.each<[string, string, Start]>([
    ['its own code', print("'./emails/a.txt'"), {}],
    ['an asynchronous call', "console.log(await fs.promises.readFile('emails/a.txt', 'utf8'));", {}],
    ['a package', "console.log(require('views')('emails/a.txt'));", {}],
    ['a package, by its absolute path', "console.log(require('views')(path.resolve('emails/a.txt')));", {}],
    ['a listed package', "console.log(require('views')('emails/a.txt'));", { bundling: { nodeModules: ['views'] } }],
  ])('leads to copyFiles if it is opened by %s', (_case, code, start) => {
    expect(follow(code, { ...MAIL, ...VIEWS }, start)).toEqual({ output: 'Hallo', advised: [COPY_MAIL] });
  });

  it('is added to the listed files, also if a listed folder skipped it', () => {
    const files = { ...MAIL, "emails/.owner's": 'Welt' };

    const { output } = follow(print("'emails/a.txt'") + print(`"emails/.owner's"`), files, {
      bundling: { copyFiles: ['emails'] },
    });

    expect(output).toBe('Hallo\nWelt');
  });

  it.each([
    ["new URL('../emails/a.txt', import.meta.url)", [], [COPY_MAIL]],
    ["new URL('../emails/a.txt', import.meta.url)", ['emails'], []],
    ["__dirname + '/b.txt'", [], ["copyFiles: ['lambda/b.txt']"]],
    ["__dirname + '/b.txt'", ['lambda/b.txt'], []],
    ["'/var/task/emails/a.txt'", [], [COPY_MAIL]],
  ])("at %s, with the files %j, gets its path from the project's root", (source, copyFiles, advised) => {
    const edit = (message: string) => ({ code: print(/path\.resolve\(.+?\)/.exec(message)?.[0] ?? source) });

    const result = follow(print(source), { ...MAIL, 'lambda/b.txt': 'Hallo' }, { bundling: { copyFiles }, edit });

    expect(result).toEqual({ output: 'Hallo', advised });
  });

  it('at a path from its source file gets advice that includes the import of path', () => {
    const root = folderWith({ ...MAIL, 'package.json': '{}' });
    const code = `import fs from 'node:fs'; ${print("__dirname + '/../emails/a.txt'")}`;
    const entry = join(folderWith({ 'lambda/webhooks.ts': `${code}\n${SOURCES}` }, root), 'lambda/webhooks.ts');

    expect(() => bundleFunctions({ entry, runtime: 'dist/runtime', outdir: aFolder() })).toThrow(
      "path.resolve('emails/a.txt'), after importing path from 'node:path'. If the code computes the end of the path, keep that part.",
    );
  });

  it('leads to copyFiles if it is JSON that is required by a computed path', () => {
    const result = follow("console.log(require(path.resolve('de.json')));", { 'de.json': '"Hallo"' });

    expect(result).toEqual({ output: 'Hallo', advised: ["copyFiles: ['de.json']"] });
  });

  it('that does not exist is not blamed on the package that opened it', () => {
    const edit = (message: string) => /Correct the path, or copy the file/.test(message) && { files: MAIL };

    expect(follow("console.log(require('views')('emails/a.txt'));", VIEWS, { edit })).toEqual({
      output: 'Hallo',
      advised: [COPY_MAIL],
    });
  });

  it.each([{ copyFiles: ['emails'] }, { nodeModules: ['views'] }])(
    'that is mistyped in an absolute path is not blamed on the package, with %j',
    (bundling) => {
      const code = (name: string) => `console.log(require('views')(path.resolve('emails/${name}')));`;
      const edit = (message: string) =>
        /emails\/typo is not .*Correct the path/.test(message) && { code: code('a.txt') };

      const { output, advised } = follow(code('typo'), { ...MAIL, ...VIEWS }, { bundling, edit });

      expect([output, advised.join().includes('nodeModules')]).toEqual(['Hallo', false]);
    },
  );

  it('is not confused with one of the same name in the root', () => {
    const edit = (message: string) => {
      const [, meant] = /If you mean (\S+),/.exec(message) ?? [];
      return meant !== undefined && { code: print(`'${meant}'`), bundling: { copyFiles: [meant] } };
    };

    expect(follow(print("__dirname + '/a'"), { a: 'root', 'lambda/a': 'own' }, { edit }).output).toBe('own');
  });

  it('is not advised for copying if it is .env', () => {
    const edit = (message: string) =>
      /only if it exists/.test(message) && {
        code: "if (fs.existsSync('.env')) process.loadEnvFile(); console.log('loaded');",
      };

    expect(follow('process.loadEnvFile();', { '.env': 'KEY=1' }, { edit })).toEqual({ output: 'loaded', advised: [] });
  });

  it('is advised for copying if it is .env.example', () => {
    expect(follow(print("'.env.example'"), { '.env.example': 'KEY=' }).output).toBe('KEY=');
  });

  it('that is a listed, empty folder needs a file', () => {
    const edit = (message: string) => /Put a file in it/.test(message) && { files: MAIL };

    const result = follow(
      "console.log(...fs.readdirSync('emails'));",
      { 'emails/.gitkeep': '' },
      { bundling: { copyFiles: ['emails'] }, edit },
    );

    expect(result).toEqual({ output: 'a.txt', advised: [] });
  });

  it.each([
    ['the error does not name it', "if (!fs.existsSync('emails')) throw new Error('no such template');"],
    ['only a variable makes the code read it', 'if (process.env.VIEWS) fs.readdirSync(process.env.VIEWS);'],
  ])('leads to copyFiles if %s', (_case, code) => {
    const edit = (message: string) => /bundling\.copyFiles/.test(message) && { bundling: { copyFiles: ['emails'] } };

    const { output } = follow(`${code} console.log(fs.existsSync('emails'));`, MAIL, {
      environment: { VIEWS: 'emails' },
      edit,
    });

    expect(output).toBe('true');
  });
});

describe('a package', () => {
  const reading = (name: string, file: string): Files => ({
    ...aPackage(name, `console.log(JSON.parse(require('fs').readFileSync(__dirname + '/${file}')).name);`),
    [`node_modules/${name}/data.json`]: `{ "name": "${name}" }`,
  });

  it('that reads its own file is added to nodeModules, even if the project has a file of that name', () => {
    const files = { ...reading('a', 'data.json'), ...reading('b', 'package.json') };

    expect(follow("import 'a'; import 'b';", files)).toEqual({
      output: 'a\nb',
      advised: ["nodeModules: ['a']", "nodeModules: ['a', 'b']"],
    });
  });

  it('that imports a listed package by a computed name is listed too', () => {
    const files = {
      ...aPackage(
        'orm',
        "import { createRequire } from 'module'; export const connect = (name) => createRequire(import.meta.url)(name);",
        { type: 'module' },
      ),
      ...aPackage('driver', "console.log('connected');"),
    };

    expect(follow("import { connect } from 'orm'; connect('driver');", files)).toEqual({
      output: 'connected',
      advised: ["nodeModules: ['driver']", "nodeModules: ['driver', 'orm']"],
    });
  });

  it('that is listed, and that the application imports by a computed name, needs a literal name', () => {
    const edit = (message: string) => /literal name/.test(message) && { code: "await import('dates');" };

    const result = follow("await import(['da', 'tes'].join(''));", aPackage('dates', "console.log('Mai');"), { edit });

    expect(result).toEqual({ output: 'Mai', advised: ["nodeModules: ['dates']"] });
  });

  it('such as pino, whose transport is for development, works with the advised NODE_ENV', () => {
    const pino = aPackage(
      'pino',
      `module.exports = (target) => { if (target) throw new Error('unable to determine transport target'); console.log('logged'); };`,
    );

    const result = follow("require('pino')(process.env.NODE_ENV !== 'production' && 'pino-pretty');", pino);

    expect(result).toEqual({ output: 'logged', advised: ["NODE_ENV: 'production'"] });
  });

  it('whose file the application opens leads to nodeModules', () => {
    const files = { ...aPackage('fonts', "module.exports = __dirname + '/a';"), 'node_modules/fonts/a': 'serif' };
    const edit = (message: string) => /bundling\.nodeModules/.test(message) && { bundling: { nodeModules: ['fonts'] } };

    expect(follow(print("require('fonts')"), files, { edit }).output).toBe('serif');
  });

  it('that is optional is added to externalModules', () => {
    const code = "const later = () => [require('a'), require('b')];";

    const result = follow(`${code} console.log(typeof later);`, {}, { bundling: { externalModules: ['a'] } });

    expect(result).toEqual({ output: 'function', advised: ["externalModules: ['a', 'b']"] });
  });

  it.each([
    ['', '--experimental-require-module --experimental-detect-module'],
    ['--enable-source-maps --experimental-detect-module', '--experimental-require-module'],
    ['--experimental-require-module', '--experimental-detect-module'],
  ])('that requires an untyped ES module works after one change of NODE_OPTIONS "%s"', (NODE_OPTIONS, added) => {
    const files = {
      ...aPackage('outer', "require('inner');"),
      ...aPackage('inner', "import 'untyped';", { type: 'module' }),
      ...aPackage('untyped', "export {}; console.log('esm');"),
    };
    const edit = (message: string) => /bundle the package/i.test(message) && expect.fail(message);

    const result = follow("import 'outer';", files, {
      bundling: { nodeModules: ['outer'] },
      environment: { NODE_OPTIONS },
      edit,
    });

    expect(result).toEqual({ output: 'esm', advised: [`NODE_OPTIONS: '${`${NODE_OPTIONS} ${added}`.trim()}'`] });
  });
});

describe('an imported file without a loader', () => {
  const files = { 'a.pdf': Buffer.from('ff00fe0d0a', 'hex'), 'a.csv': Buffer.from('80', 'hex'), 'a.html': 'Grüße' };

  it('keeps its exact bytes, unless it has a known text format', () => {
    const code = `import a from '../a.pdf'; import b from '../a.csv'; import c from '../a.html'; import d from '../d.part';
      console.log(Buffer.from(a).toString('hex'), Buffer.from(b).toString('hex'), c, d);`;

    const result = follow(code, { ...files, 'd.part': 'd' }, { bundling: { loader: { '.part': 'text' } } });

    expect(result).toEqual({ output: 'ff00fe0d0a 80 Grüße d', advised: [expect.stringMatching(/^loader/)] });
  });

  it('can be copied instead', () => {
    const copied = { code: "console.log(fs.readFileSync('a.pdf', 'hex'));", bundling: { copyFiles: ['a.pdf'] } };
    const edit = (message: string) => message.includes('bundling.copyFiles') && copied;

    expect(follow("import a from '../a.pdf'; console.log(a);", files, { edit }).output).toBe('ff00fe0d0a');
  });
});

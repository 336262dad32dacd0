/** The notice for a path that starts at a source file. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The strings are source code.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { bundleFunctions } from '../../lib/bundling/bundle.ts';
import { describeSourcePaths } from '../../lib/bundling/source-paths.ts';
import { aFolder } from '../support/stack/a-folder.ts';
import { type Files, folderWith, outputOf, SOURCES } from '../support/stack/a-project.ts';
import { followNotice } from '../support/stack/follow-notice.ts';

const FILES: Files = {
  'package.json': '{ "type": "module" }',
  '.env': '',
  'prod.env': '',
  'emails/a.txt': 'Hallo',
  'locales/de.txt': 'Danke',
  'our texts/b.txt': 'Welt',
  'lambda/views/c.txt': 'Bitte',
  'node_modules/fonts/a.ttf': '',
};

/** Like a translation library, `show` ignores a missing file, so the load check passes. */
const PRELUDE = `import fs from 'node:fs'; import path from 'node:path'; import url from 'node:url';
  const lng = 'de';
  const show = (file) => console.log(fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : 'missing');`;

function noticesFor(code: string, { file = 'lambda/texts.js', copied = [] as readonly string[] } = {}) {
  const root = folderWith({ ...FILES, [file]: code });
  const files = copied.map((path) => ({ path, bytes: new Uint8Array(), mode: 0o644 }));
  const inputs = [join(root, file), join(root, 'lambda/deleted.js')];
  return describeSourcePaths({ entry: join(root, 'lambda/webhooks.ts'), files }, inputs);
}

it.each([
  ["path.join(import.meta.dirname, '../emails/a.txt')", 'emails/a.txt', 'Hallo'],
  [`path.resolve(__dirname, '..', "locales", lng + '.txt')`, 'locales', 'Danke'],
  ["path.join(__dirname, '../locales/{{lng}}.txt').replace('{{lng}}', lng)", 'locales', 'Danke'],
  ["path.join(__dirname, '..', `locales/${lng}.txt`)", 'locales', 'Danke'],
  ["path.join(__dirname, '../locales', `${lng ?? 'en'}.txt`)", 'locales', 'Danke'],
  ["__dirname + '/../locales/' + lng + '.txt'", 'locales', 'Danke'],
  ["__dirname + '/views/c.txt', 'utf8'", 'lambda/views/c.txt', 'Bitte'],
  ['`${import.meta.dirname}/../locales/${lng}.txt`', 'locales', 'Danke'],
  ["new URL('../emails/a.txt', import.meta.url)", 'emails/a.txt', 'Hallo'],
  ["new URL('a.txt', new URL('../emails/', import.meta.url))", 'emails', 'Hallo'],
  ["path.join(path.dirname(url.fileURLToPath(import.meta.url)), '../our texts/b.txt')", 'our texts/b.txt', 'Welt'],
  ["path.join(url.fileURLToPath(new URL('.', import.meta.url)), '../emails/a.txt')", 'emails/a.txt', 'Hallo'],
  ["path.join(here, '../emails/a.txt')", 'emails/a.txt', 'Hallo'],
])("rewrites %s, so that it works from the project's root", async (expression, listed, text) => {
  const code = `${PRELUDE}
    const __dirname = path.dirname(url.fileURLToPath(import.meta.url));
    const here = import.meta.dirname;
    show(${expression});`;

  const [notice = '', ...others] = await noticesFor(code);

  const followed = followNotice(notice, { code, copyFiles: [] });
  expect([followed.copyFiles, others]).toEqual([[listed], []]);
  expect(await noticesFor(followed.code)).toEqual([]);
  // As in a bundle, the module is no longer in its folder.
  expect(outputOf(folderWith({ ...FILES, 'index.mjs': followed.code }))).toBe(text);
});

it.each([
  ['first', [0, 1]],
  ['second', [1, 0]],
])('two notices lead to a working function and working source, starting with the %s', (_case, order) => {
  const root = folderWith({ ...FILES, 'lambda/webhooks.ts': `import './texts.js';\n${SOURCES}` });
  const job = { entry: join(root, 'lambda/webhooks.ts'), runtime: 'dist/runtime', outdir: aFolder() };
  const build = ({ code, copyFiles }: Parameters<typeof followNotice>[1]) => {
    folderWith({ 'lambda/texts.js': code }, root);
    const { bundles, warnings, infos = [] } = bundleFunctions({ ...job, bundling: { copyFiles } });
    return { output: outputOf(join(bundles, 'receive')), warnings, infos };
  };
  const code = `${PRELUDE}
    show(path.join(import.meta.dirname, '../locales', lng + '.txt'));
    show(new URL('../emails/a.txt', import.meta.url));`;
  const start: Parameters<typeof build>[0] = { code, copyFiles: [] };
  const before = build(start);
  expect(before).toMatchObject({ output: 'missing\nmissing', warnings: {}, infos: { length: 2 } });

  const after = build(order.reduce((project, index) => followNotice(before.infos[index] ?? '', project), start));

  expect(after).toEqual({ output: 'Danke\nHallo', warnings: {}, infos: [] });
  expect(spawnSync(process.execPath, ['lambda/texts.js'], { cwd: root, encoding: 'utf8' }).stdout).toBe(
    'Danke\nHallo\n',
  );
});

describe('the notice', () => {
  const LOCALES = "join(__dirname, '../locales');";

  it('names the source file once, and excludes keys and writes', async () => {
    expect(await noticesFor(LOCALES + LOCALES)).toEqual([
      expect.stringMatching(/lambda\/texts\.js .* holds no key.*secret\(\).*os\.tmpdir\(\)/s),
    ]);
  });

  it("covers a typed constant that holds the module's folder", async () => {
    const code = "const dir: string = import.meta.dirname;\njoin(dir, '../locales');";

    expect(await noticesFor(code, { file: 'lambda/texts.ts' })).toEqual([expect.stringContaining("add 'locales'")]);
  });

  it('does not advise copyFiles for a folder that is already copied', async () => {
    const notices = await noticesFor(LOCALES, { copied: ['locales/de.txt'] });

    expect(notices).toEqual([expect.not.stringContaining('copyFiles')]);
  });

  it("covers a source file in the project's root, until the folder is copied", async () => {
    const [code, file] = ["join(__dirname, 'locales');", 'texts.js'];

    expect(await noticesFor(code, { file })).toEqual([expect.stringContaining("add 'locales'")]);
    expect(await noticesFor(code, { file, copied: ['locales/de.txt'] })).toEqual([]);
  });

  it.each<[string, string, Parameters<typeof noticesFor>[1]?]>([
    ['a comment', `// ${LOCALES}\n/**\n * ${LOCALES}\n */`],
    ['.env', "join(__dirname, '../.env');"],
    ['another environment file', "join(__dirname, '../prod.env');"],
    ['more segments than a call accepts', `join(__dirname${", 'x'".repeat(200_000)});`],
    ["a package's file", "join(__dirname, '../node_modules/fonts/a.ttf');"],
    ["a package's code", "join(__dirname, '../../locales');", { file: 'node_modules/fonts/index.js' }],
    ['a file that is not code', LOCALES, { file: 'lambda/notes.txt' }],
    ['a missing file', "join(__dirname, '../uploads');"],
    ['a path outside the project', "join(__dirname, '../../');"],
    ['a folder that contains the source file', "join(__dirname, '..');", { file: 'lambda/views/texts.js' }],
    ["a path from the function's root", "join(__dirname, 'views');", { copied: ['views/c.txt'] }],
    ['text that is too long for a path', `log(__dirname, '${'x'.repeat(300)}');`],
  ])('is absent for %s', async (_case, code, options) => {
    expect(await noticesFor(code, options)).toEqual([]);
  });
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { loadSources } from '../../../../cli/terminal/files.ts';
import { findEntry, findProject, findResolution } from '../../../../cli/terminal/find-entry.ts';
import { folderWith } from '../../../support/stack/a-project.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** Creates a project folder with these files, each containing its value as JSON. */
function aProject(files: Readonly<Record<string, unknown>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
  folders.push(folder);
  for (const [name, content] of Object.entries({ 'cdk.json': {}, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), JSON.stringify(content));
  }
  return folder;
}

/** The construct's metadata entry, as the CDK writes it. */
const said = (entry: string) => ({ '/Shop/Webhooks': [{ type: 'oncehook', data: { v: 1, entry } }] });
const manifest = (metadata: object) => ({ artifacts: { Shop: { type: 'aws:cloudformation:stack', metadata } } });

it('the entry defaults to lambda/webhooks.ts in a project that was never synthesized', () => {
  const project = aProject({ 'lambda/webhooks.ts': '' });

  expect(findEntry(project)).toBe(join(project, 'lambda/webhooks.ts'));
});

it.each([
  ['the manifest', (entry: string) => ({ 'cdk.out/manifest.json': manifest(said(entry)) })],
  ['a separate metadata file', (entry: string) => ({ 'cdk.out/Shop.metadata.json': said(entry) })],
  ['the manifest of a stage', (entry: string) => ({ 'cdk.out/assembly-Prod/manifest.json': manifest(said(entry)) })],
])("the construct's entry is read from %s", (_where, filesOf) => {
  const entry = join(aProject({ 'src/hooks.ts': '' }), 'src/hooks.ts');

  expect(findEntry(aProject({ 'lambda/webhooks.ts': '', ...filesOf(entry) }))).toBe(entry);
});

it('the entry falls back to the default if the one from the last synth no longer exists', () => {
  const project = aProject({ 'lambda/webhooks.ts': '', 'cdk.out/manifest.json': manifest(said('/gone/hooks.ts')) });

  expect(findEntry(project)).toBe(join(project, 'lambda/webhooks.ts'));
});

it('--entry is required if two receivers have different entries', () => {
  const sources = aProject({ 'a.ts': '', 'b.ts': '' });
  const project = aProject({
    'cdk.out/manifest.json': manifest(said(join(sources, 'a.ts'))),
    'cdk.out/Bank.metadata.json': said(join(sources, 'b.ts')),
  });

  expect(() => findEntry(project)).toThrow(
    /^The app has 2 receivers\. Select one with --entry \S*\w\.ts or --entry \S*\w\.ts$/,
  );
});

it('a truncated manifest causes a one-line error', () => {
  const project = aProject({ 'lambda/webhooks.ts': '', 'cdk.out/manifest.json': {} });
  writeFileSync(join(project, 'cdk.out/manifest.json'), '{ "artifacts": ');

  expect(() => findEntry(project)).toThrow(
    expect.objectContaining({
      name: 'UserError',
      message: expect.stringMatching(/^Cannot read \S*manifest\.json: .*$/),
    }),
  );
});

it('commands take only the options that resolve imports from the last synth, which may be of another stage', () => {
  const resolution = { nodeModules: ['sharp'], externalModules: [], loader: {}, esbuildArgs: { '--alias:a': 'b' } };
  const bundling = { ...resolution, define: { STAGE: '"test"' }, esbuildArgs: { '--alias:a': 'b', '--define:A': '1' } };
  const data = { entry: '/app/hooks.ts', loadWith: { bundling } };
  const project = aProject({ 'cdk.out/Shop.metadata.json': { '/Shop/Webhooks': [{ type: 'oncehook', data }] } });

  expect(findResolution(project, '/app/hooks.ts')).toEqual(resolution);
  writeFileSync(join(project, 'cdk.out/manifest.json'), '{ "artifacts": ');
  expect(findResolution(project, '/app/hooks.ts').nodeModules).toEqual([]);
});

it('a missing entry causes an error that names the file and suggests --entry', () => {
  expect(() => findEntry(aProject({}))).toThrow(/lambda\/webhooks\.ts\. .* --entry FILE/);
});

it('the project is the nearest ancestor folder with a cdk.json, or else the working directory', () => {
  const project = aProject({ 'lambda/handlers/a.ts': '' });

  expect(findProject(join(project, 'lambda/handlers'))).toBe(project);
  expect(findProject('/nowhere/at/all')).toBe('/nowhere/at/all');
});

it('commands import the exact bytes of a file that the last synth loaded as binary', async () => {
  const project = folderWith({
    'logo.png': Buffer.from('89ff', 'hex'),
    'hooks.ts': "import logo from './logo.png'; export const sources = new Map([[Buffer.from(logo).toString('hex')]]);",
  });
  const entry = join(project, 'hooks.ts');
  const data = { entry, loadWith: { bundling: { loader: { '.png': 'binary' } } } };
  folderWith({ 'cdk.out/manifest.json': JSON.stringify({ type: 'oncehook', data }) }, project);

  const sources = await loadSources(entry, { bundling: findResolution(project, entry) });

  expect([...sources.keys()]).toEqual(['89ff']);
});

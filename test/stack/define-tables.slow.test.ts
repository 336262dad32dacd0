/** An app whose tables `defineTables` declared must not synthesize without them. Nothing here checks types. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, vi } from 'vitest';
import { stackOf } from '../support/releases/surface.ts';
import { aFolder } from '../support/stack/a-folder.ts';

const root = resolve(import.meta.dirname, '../..');

const entryWith = (name: string) => `import { defineSources, stripe } from 'oncehook';
export const sources = defineSources({ ${name}: { provider: stripe(), on: { '*': async () => {} } } });`;

const TABLES = `import { defineTables } from 'oncehook';
export const tables = defineTables({ accounts: { partitionKey: 'accountId', actions: ['UpdateItem'] } });`;

const appWith = ({ code = '', props = '' }) => `import { App, Stack } from 'aws-cdk-lib/core';
import { Oncehook } from '../lib/oncehook.ts';
const stack = new Stack(new App(), 'Oncehook-prod');
${code}
new Oncehook(stack, 'Default', { entry: 'lambda/webhooks.ts', ${props} });`;

const HANDLERS_LAYOUT = {
  'lambda/handlers/sources.ts': entryWith('own'),
  'lambda/handlers/consumer.ts': 'export const consumer = undefined;',
  'lambda/handlers/tables.ts': TABLES,
};

/** Copies the library, without the application, and adds these files. */
function aClone(files: Readonly<Record<string, string>>) {
  const folder = aFolder();
  const filter = (path: string) => !/\/lambda\/(handlers|webhooks\.ts)$/.test(path);
  for (const path of ['lib', 'lambda', 'dist/runtime', 'package.json'])
    cpSync(join(root, path), join(folder, path), { recursive: true, filter });
  for (const path of ['bin', 'lambda/handlers']) mkdirSync(join(folder, path));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const write = (path: string, text: string) => writeFileSync(join(folder, path), text);
  for (const [path, text] of Object.entries({ 'cdk.json': '{}', 'bin/app.ts': appWith({}), ...files }))
    write(path, text);
  const synthesize = () => stackOf(folder, 'bin/app.ts');
  function refusal(): string {
    try {
      return `Synthesized: ${synthesize()}`;
    } catch (error) {
      return String(error).replaceAll(/^oncehook: /gm, '');
    }
  }
  return { write, synthesize, refusal };
}

/** The lines of code in a message, which are indented. */
const codeIn = (message: string, start: RegExp): string =>
  message
    .split('\n')
    .filter((line) => line.startsWith('  ') && start.test(line.trim()))
    .join('\n');

/** The stateful resources, without their deletion policies, which the app's settings choose. */
const statefulIn = (lines: readonly string[]) =>
  lines.filter((line) => line.startsWith('AWS::')).map((line) => line.replace(/ (Delete|Retain\w*) /, ' '));

it('keeps every stateful logical ID of a clone with the layout of lambda/handlers/ that moves its table into its app', () => {
  const deployed = readFileSync(join(root, 'test/compat/fixtures/stacks/define-tables-prod.txt'), 'utf8');
  const clone = aClone({ ...HANDLERS_LAYOUT, 'lambda/webhooks.ts': entryWith('example') });

  clone.write('lambda/webhooks.ts', codeIn(clone.refusal(), /^export \*/));
  const code = `const accounts = new TableV2(stack, 'Table-accounts', { partitionKey: { name: 'accountId', type: 'S' } });
accounts.node.defaultChild.overrideLogicalId('${deployed.split(/\s/).find((word) => word.includes('StorageTablesaccounts'))}');`;
  const app = appWith({ code, props: 'tables: { accounts }' });
  clone.write('bin/app.ts', `import { TableV2 } from 'aws-cdk-lib/aws-dynamodb';\n${app}`);
  clone.write('lambda/handlers/tables.ts', "export { tables } from 'oncehook';");
  const stack = clone.synthesize();

  const recorded = statefulIn(deployed.split('\n'));
  expect(recorded).toContainEqual(expect.stringContaining('StorageTablesaccounts8A29DA60'));
  expect(statefulIn(stack)).toEqual(expect.arrayContaining(recorded));
  expect(stack).toEqual(expect.arrayContaining(['route ANY /webhooks/own', 'output TableNameAccounts']));
});

it('refuses that layout in a clone that has no lambda/webhooks.ts', () => {
  expect(aClone(HANDLERS_LAYOUT).refusal()).toContain("export * from './handlers/tables.ts';");
});

it('refuses an entry module that calls defineTables, and warns against deleting the call', () => {
  const clone = aClone({ 'lambda/webhooks.ts': `${entryWith('own')}\n${TABLES}` });

  expect(clone.refusal()).toMatch(/Do not just delete defineTables.*upgrade-notes.*ea86d8d1/);
});

it("refuses ONCEHOOK_SOURCES instead of deploying the example's sources", () => {
  vi.stubEnv('ONCEHOOK_SOURCES', 'own.ts');
  try {
    expect(aClone({ 'lambda/webhooks.ts': entryWith('example') }).refusal()).toContain('unset ONCEHOOK_SOURCES');
  } finally {
    vi.unstubAllEnvs();
  }
});

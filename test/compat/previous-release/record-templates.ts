/**
 * Records a project from each of a release's templates, with the stateful resources of its stacks. Run
 * `npm run build:package` in CHECKOUT first.
 *
 *     node test/compat/previous-release/record-templates.ts CHECKOUT
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { shell } from '../../support/packages/shell.ts';
import { FIXTURES } from '../../support/releases/fixtures.ts';
import {
  ARCHIVE,
  installProject,
  STATEFUL_RESOURCES,
  statefulResourcesOf,
} from '../../support/releases/template-projects.ts';

const [given] = process.argv.slice(2);
assert(given !== undefined, 'Usage: record-templates.ts CHECKOUT');
const checkout = resolve(given);
const templates = Object.keys((await import(join(checkout, 'cli/base/templates.ts'))).TEMPLATES);

/** A template can refuse its live stage until its owner has replaced some empty settings. */
function fillInSettings(file: string): void {
  const app = readFileSync(file, 'utf8').replace("CUTOVER: ''", "CUTOVER: '2027-03-01T06:00:00Z'");
  writeFileSync(file, app.replaceAll(/(?<=[A-Z]: )''/g, "'https://example.com'"));
}

const parent = mkdtempSync(join(tmpdir(), 'oncehook-templates-'));
try {
  for (const name of templates) await shell(`npm run init -- '${join(parent, name)}' --template ${name}`, checkout);
  for (const name of templates) fillInSettings(join(parent, name, 'bin/app.ts'));
  execFileSync('tar', ['-czf', ARCHIVE, '--exclude=*.tgz', '--owner=0', '--group=0', '-C', parent, ...templates]);
} finally {
  rmSync(parent, { recursive: true });
}

const resources: Record<string, unknown> = {};
for (const name of templates) {
  using project = await installProject(name, checkout);
  resources[name] = statefulResourcesOf(project.folder);
}
writeFileSync(join(FIXTURES, STATEFUL_RESOURCES), `${JSON.stringify(resources, null, 2)}\n`);

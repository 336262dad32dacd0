import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { blocksOf, codeOf, root, textOf } from '../../support/docs/pages.ts';
import { createOutsideProject } from '../../support/packages/outside-project.ts';

const PAGE = 'docs/guides/getting-started.md';

it('the samples of "Install and configure" compile with the settings of `cdk init` and those of the page', () => {
  using project = createOutsideProject(root);
  const config = JSON.parse(textOf('node_modules/aws-cdk/lib/init-templates/app/typescript/tsconfig.json'));
  const added = codeOf(PAGE).filter((code) => /^"\w+": true$/.test(code));
  // The template also lists the types of Jest, which is not installed.
  Object.assign(config.compilerOptions, JSON.parse(`{${added.join()}}`), { types: ['node'] });
  const files = [
    { file: 'package.json', code: '{}' },
    { file: 'tsconfig.json', code: JSON.stringify(config) },
    { file: 'bin/app.ts', code: blocksOf(PAGE).find(({ language }) => language === 'ts')?.code ?? expect.fail() },
    ...blocksOf('docs/guides/handlers.md').flatMap(({ file, code }) => (file === undefined ? [] : { file, code })),
    // This replaces the consumer of the handlers guide.
    { file: 'lambda/consumer.ts', code: textOf('examples/basic/lambda/consumer.ts') },
  ];
  for (const { file, code } of files) {
    mkdirSync(dirname(join(project.folder, file)), { recursive: true });
    writeFileSync(join(project.folder, file), code);
  }

  const tsc = spawnSync(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', project.folder]);

  expect([String(tsc.stdout), tsc.status]).toEqual(['', 0]);
});

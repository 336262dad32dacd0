import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Template } from 'aws-cdk-lib/assertions';
import { afterAll, expect, it } from 'vitest';
import { aStack, DELIVERING, EVERYTHING, RECONCILING } from '../../support/stack/a-stack.ts';
import { lint } from './cfn-lint.ts';
import { sampleOf } from './packaged-project.ts';

const folder = mkdtempSync(join(tmpdir(), 'oncehook-lint-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const STAGES = {
  dev: { context: { stage: 'dev' } },
  prod: { context: { stage: 'prod' } },
  fifo: { context: { stage: 'prod', outboxFifo: true } },
  forever: { context: { dedupWindowDays: 'forever' } },
  history: { context: { stage: 'prod', history: true } },
  delivering: DELIVERING,
  reconciling: RECONCILING,
  everything: EVERYTHING,
};

it("the templates and the manual's SAM sample pass cfn-lint in three Regions", async () => {
  const files = Object.entries(STAGES).map(([name, options]) => {
    const file = join(folder, `${name}.json`);
    writeFileSync(file, JSON.stringify(Template.fromStack(aStack(options).stack).toJSON()));
    return file;
  });
  const sam = join(folder, 'sam.yaml');
  writeFileSync(sam, sampleOf('template.yaml'));

  expect(await lint([...files, sam])).toEqual([]);
});

it('cfn-lint reports an invalid property', async () => {
  const template = Template.fromStack(aStack().stack).toJSON();
  const file = join(folder, 'wrong.json');
  const [queue] = Object.values<{ Type: string; Properties: object }>(template['Resources']).filter(
    ({ Type }) => Type === 'AWS::SQS::Queue',
  );
  Object.assign(queue?.Properties ?? {}, { VisibilityTimeout: 50_000 });
  writeFileSync(file, JSON.stringify(template));

  expect(await lint([file])).toEqual([expect.stringContaining('VisibilityTimeout')]);
});

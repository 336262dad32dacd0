/** Synthesizes the sample with which "Move an existing endpoint" gives handlers an existing table. */
import { Template } from 'aws-cdk-lib/assertions';
import type { ITableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { App, Stack } from 'aws-cdk-lib/core';
import { expect, it } from 'vitest';
import { blocksOf } from '../support/docs/pages.ts';
import { writeProject } from '../support/postgres/guide.ts';

const sample = blocksOf('docs/guides/move-an-endpoint.md').find(({ code }) =>
  code.includes('// bin/existing-table.ts'),
);

async function synthesize(context: Record<string, unknown>) {
  const { existingTable } = await import(`${writeProject({ 'sample.ts': sample?.code ?? '' })}/sample.ts`);
  const stack = new Stack(new App({ context }));
  const tables: ITableV2[] = [existingTable(stack, 'accounts', 'customerId'), existingTable(stack, 'payments', 'id')];
  const created = Template.fromStack(stack).findResources('AWS::DynamoDB::GlobalTable');
  return { names: tables.map(({ tableName }) => stack.resolve(tableName)), created };
}

it('the live stage uses the existing tables, and creates none', async () => {
  expect(await synthesize({ stage: 'live' })).toEqual({ names: ['accounts', 'payments'], created: {} });
});

it.each([{}, { stage: 'test' }])('the context %j gets new tables with the same keys', async (context) => {
  const { names, created } = await synthesize(context);

  expect(names.map(({ Ref }) => created[Ref]?.['Properties'].KeySchema[0].AttributeName)).toEqual(['customerId', 'id']);
});

it.each(['prod', 'dev', 'Live', ''])('refuses the stage "%s" instead of giving it an empty table', async (stage) => {
  await expect(synthesize({ stage })).rejects.toThrow(`test or live, not ${stage}.`);
});

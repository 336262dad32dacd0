import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Template } from 'aws-cdk-lib/assertions';
import { App, type AppProps, Stack } from 'aws-cdk-lib/core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { cdkProblems, cdkVersion, OLDEST_CDK } from '../../lib/config/oldest-cdk.ts';
import { Oncehook } from '../../lib/oncehook.ts';
import { aFolder } from '../support/stack/a-folder.ts';
import { aTable } from '../support/stack/a-stack.ts';
import { lambda, resourcesOfType } from '../support/stack/template.ts';

const theirStack = (props: AppProps = {}) =>
  new Stack(new App({ outdir: aFolder(), builtinCloudFormationValidation: false, ...props }), 'Shop');

/** Writes a user's entry module, with a handler in a separate file. */
function anEntry(text: string): string {
  const folder = aFolder();
  mkdirSync(join(folder, 'handlers'));
  writeFileSync(
    join(folder, 'handlers/take-order.ts'),
    `import { secret, tables, type Handler } from 'oncehook';
export const takeOrder: Handler = async (event, work) => {
  await secret('mail');
  work.write({ Put: { TableName: tables.orders, Item: { customer: 'c', placedAt: event.id } } });
};
`,
  );
  writeFileSync(join(folder, 'webhooks.ts'), text);
  return join(folder, 'webhooks.ts');
}

const SOURCES = `import { defineSources, github } from 'oncehook';
import { takeOrder } from './handlers/take-order';
export const sources = defineSources({ repo: { provider: github(), on: { push: takeOrder } } });
`;

describe('the Oncehook construct', () => {
  it('creates the functions and routes that the entry declares', () => {
    const stack = theirStack();
    new Oncehook(stack, 'Webhooks', {
      entry: anEntry(SOURCES),
      tables: { orders: aTable(stack, 'Orders', 'customer', 'placedAt') },
    });
    const template = Template.fromStack(stack);

    template.hasResourceProperties('AWS::ApiGatewayV2::Route', { RouteKey: 'ANY /webhooks/repo' });
    expect(Object.keys(resourcesOfType(template, 'AWS::Lambda::Function')).toSorted()).toEqual([
      expect.stringMatching(/^WebhooksKeeperFunction/),
      expect.stringMatching(/^WebhooksOutboxDispatchFunction/),
      expect.stringMatching(/^WebhooksOutboxSweepFunction/),
      expect.stringMatching(/^WebhooksReceiveFunction/),
      expect.stringMatching(/^WebhooksRetriesWorkFunction/),
    ]);
  });

  it('produces the same code asset wherever the app is located', () => {
    const cwd = process.cwd();
    onTestFinished(() => process.chdir(cwd));
    const codeIn = () => {
      const stack = theirStack();
      process.chdir(dirname(anEntry(SOURCES)));
      new Oncehook(stack, 'Webhooks', { entry: 'webhooks.ts' });
      return lambda(Template.fromStack(stack), 'WebhooksReceive').Properties.Code;
    };

    expect(codeIn()).toEqual(codeIn());
  });

  it('reports every invalid prop, starting with entry', () => {
    const build = () => new Oncehook(theirStack(), 'Webhooks', { entry: undefined as never, path: 'in/', joinMs: -1 });

    expect(build).toThrow(
      /^entry is required: set it to the module that exports `sources`\npath must begin with .*\njoinMs must be .*; it is -1$/,
    );
  });

  it.each([
    ['nowhere/webhooks.ts', 'nowhere/webhooks.ts does not exist. Set entry to the module that exports `sources`.'],
    [anEntry('export const source = 1;\n'), 'must export `sources`, made by defineSources(...)'],
  ])('rejects the invalid entry %s with the cause', (entry, message) => {
    expect(() => new Oncehook(theirStack(), 'Webhooks', { entry })).toThrow(message);
  });
});

it('an unsupported CDK version is rejected with the upgrade command', () => {
  expect(cdkProblems('2.279.1')).toEqual(['aws-cdk-lib 2.279.1 is too old: npm install aws-cdk-lib@^2.280.0']);
  for (const version of [OLDEST_CDK, '2.1000.0', cdkVersion()]) expect(cdkProblems(version)).toEqual([]);
});

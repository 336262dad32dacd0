import { expect, it } from 'vitest';
import { synthesizeProject } from '../../scripts/synthesize-project.ts';
import { textOf } from '../support/docs/pages.ts';
import { lifetimesOf } from '../support/lifetimes.ts';

const { context } = JSON.parse(textOf('examples/basic/cdk.json'));

it('a new project sets every feature flag that the CDK recommends', () => {
  expect(context).toMatchObject(JSON.parse(textOf('node_modules/aws-cdk-lib/recommended-feature-flags.json')));
});

it.each([
  ['test', 0, 0],
  ['live', 22, 5],
])("a new project's %s stage retains %i resources, and has a window of 35 days", (stage, retained, protectedTables) => {
  const resources = synthesizeProject('examples/basic', { ...context, stage, alarmEmail: 'ops@example.com' });

  expect(lifetimesOf(resources)).toEqual({ retained, protectedTables, windowDays: 35, historyDays: 35 });
});

it("the test alarm in the guide to going live is one of the live stage's, and notifies its topic", () => {
  const names = new Set(textOf('docs/guides/go-live.md').match(/(?<=--alarm-name Webhooks-live)\S+/g));

  const resources = synthesizeProject('examples/basic', { ...context, stage: 'live', alarmEmail: 'ops@example.com' });

  expect(Object.values(resources).map(({ Properties }) => Properties)).toContainEqual(
    expect.objectContaining({
      AlarmName: { 'Fn::Join': ['', [{ Ref: 'AWS::StackName' }, ...names]] },
      AlarmActions: [{ Ref: expect.stringContaining('Topic') }],
    }),
  );
});

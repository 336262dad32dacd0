import { AwsSolutionsChecks } from 'cdk-nag';
import { describe, expect, it } from 'vitest';
import { decodeEventMessage } from '../../lambda/core/queue/tick-message.ts';
import { defineSources, schedule } from '../../lambda/oncehook.ts';
import { aPreset, aStack } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';

const shop = { provider: aPreset(), on: { thing: async () => {} } };
const every = (everyMinutes: number) => ({ provider: schedule({ everyMinutes }), on: { tick: async () => {} } });

describe('a stack with schedules', () => {
  const schedules = { minute: every(1), half: every(30), hour: every(60), shift: every(480), day: every(1440) };
  const built = aStack({ sources: defineSources({ shop, ...schedules }) });
  const { template, hooks } = built;
  const rules = Object.entries(resourcesOfType(template, 'AWS::Events::Rule')).filter(([id]) => /^Schedule/.test(id));

  it('has a cron rule for each, which sends its interval and time to the events queue', () => {
    const messages = rules.map(([, { Properties }]) => {
      const [{ Arn, InputTransformer }] = Properties.Targets;
      expect([Arn['Fn::GetAtt'][0], InputTransformer.InputPathsMap]).toEqual([
        expect.stringMatching(/^RetriesQueuesQueue[0-9A-F]{8}$/),
        { time: '$.time' },
      ]);
      const body = InputTransformer.InputTemplate.replace('<time>', '"2027-01-15T09:31:07Z"');
      const { source, eventId } = decodeEventMessage({ body, sentAt: undefined });
      return `${source} ${Properties.ScheduleExpression} ${eventId}`;
    });

    expect(messages).toEqual([
      'minute cron(0/1 * * * ? *) 2027-01-15T09:31:00.000Z',
      'half cron(0/30 * * * ? *) 2027-01-15T09:30:00.000Z',
      'hour cron(0 0/1 * * ? *) 2027-01-15T09:00:00.000Z',
      'shift cron(0 0/8 * * ? *) 2027-01-15T08:00:00.000Z',
      'day cron(0 0 * * ? *) 2027-01-15T00:00:00.000Z',
    ]);
  });

  it('lets only those rules send as EventBridge', () => {
    const statements = Object.values(resourcesOfType(template, 'AWS::SQS::QueuePolicy'))
      .flatMap(({ Properties }) => Properties.PolicyDocument.Statement)
      .filter(({ Effect }) => Effect === 'Allow');

    expect(statements).toMatchObject([
      {
        Action: 'sqs:SendMessage',
        Principal: { Service: 'events.amazonaws.com' },
        Condition: { ArnEquals: { 'aws:SourceArn': rules.map(([id]) => ({ 'Fn::GetAtt': [id, 'Arn'] })) } },
      },
    ]);
  });

  it('creates each rule after the worker that knows its schedule', () => {
    for (const [, rule] of rules) expect(JSON.stringify(rule)).toMatch(/"DependsOn":\[[^\]]*RetriesWorkFunction/);
  });

  it('gives a schedule no URL, but metrics', () => {
    expect(Object.keys(hooks.webhookUrls)).toEqual(['shop']);
    expect(() => hooks.webhookUrl('hour')).toThrow('is a schedule, and has no URL');
    expect(hooks.metricReceived({ source: 'hour' }).dimensions).toEqual({ source: 'hour' });
    expect(template.toJSON()['Outputs'].Schedules.Value).toBe('minute,half,hour,shift,day');
  });

  it('passes the AwsSolutions checks', () => {
    expect(new AwsSolutionsChecks(built.app).validateScope(built.stack).violations).toEqual([]);
  });
});

it('a schedule adds only its rule and its Quiet alarm', () => {
  const resourcesWith = (more: object) =>
    aStack({ sources: defineSources({ shop, ...more }) }).template.toJSON()['Resources'];
  const [before, after] = [resourcesWith({}), resourcesWith({ clock: every(60) })];

  const added = Object.keys(after).flatMap((id) => (id in before ? [] : after[id]));

  expect(added).toMatchObject([
    { Type: 'AWS::Events::Rule' },
    {
      Properties: {
        EvaluationPeriods: 3,
        AlarmDescription: expect.stringMatching(/^Quiet.*Schedule clock had no tick/),
      },
    },
  ]);
  expect(JSON.stringify(before)).not.toMatch(/queues the ticks|"Schedules"/);
});

it('a stack with only schedules is refused', () => {
  expect(() => aStack({ sources: defineSources({ clock: every(60) }) }).template).toThrow('every source is a schedule');
});

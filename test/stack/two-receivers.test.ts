import { Template } from 'aws-cdk-lib/assertions';
import { HttpApi } from 'aws-cdk-lib/aws-apigatewayv2';
import { describe, expect, it } from 'vitest';
import { resourcesOfType } from '../support/stack/template.ts';
import { receiver, theirStack } from './user-app.ts';

describe('two receivers in one stack', () => {
  it('have no conflicting resource names or outputs', () => {
    const stack = theirStack();
    receiver(stack, 'Webhooks');
    receiver(stack, 'Partners');
    const template = Template.fromStack(stack);

    for (const [type, name] of [
      ['AWS::SQS::Queue', 'QueueName'],
      ['AWS::CloudWatch::Alarm', 'AlarmName'],
      ['AWS::Logs::LogGroup', 'LogGroupName'],
    ] as const) {
      const names = Object.values(resourcesOfType(template, type)).flatMap(({ Properties }) =>
        Properties[name] === undefined ? [] : [JSON.stringify(Properties[name])],
      );
      expect(names.length).toBeGreaterThan(1);
      expect(new Set(names).size, type).toBe(names.length);
    }
  });

  it('each have their own metric namespace, used by their functions and alarms', () => {
    const stack = theirStack();
    for (const id of ['Webhooks', 'Partners']) receiver(stack, id);
    const template = Template.fromStack(stack);
    const of = (id: string, type: string) =>
      Object.entries(resourcesOfType(template, type)).flatMap(([logicalId, { Properties }]) =>
        logicalId.startsWith(id) ? [Properties] : [],
      );

    for (const id of ['Webhooks', 'Partners']) {
      const namespace = { 'Fn::Join': ['', ['Oncehook/', { Ref: 'AWS::StackName' }, `/${id}`]] };
      for (const { Environment } of of(id, 'AWS::Lambda::Function')) {
        expect(Environment.Variables.ONCEHOOK_METRIC_NAMESPACE).toEqual(namespace);
      }
      const own = of(id, 'AWS::CloudWatch::Alarm')
        .flatMap(
          ({ Namespace, Metrics }) =>
            Namespace ??
            Metrics.flatMap(
              ({ MetricStat }: { MetricStat?: { Metric: { Namespace: unknown } } }) =>
                MetricStat?.Metric.Namespace ?? [],
            ),
        )
        .filter((each) => !/^AWS\//.test(each));
      expect(own.length).toBeGreaterThanOrEqual(11);
      expect(own).toEqual(own.map(() => namespace));
    }
  });

  it('fail synthesis if they share an API and a path, because their routes would conflict', () => {
    const stack = theirStack();
    const api = new HttpApi(stack, 'Api');
    receiver(stack, 'Webhooks', { api });
    receiver(stack, 'Partners', { api });

    expect(() => Template.fromStack(stack)).toThrow(
      'the route "ANY /webhooks/patient" is taken by Shop/Partners/Ingress/Webhook-patient: give the receiver another `path`',
    );
  });
});

import { CloudWatchClient } from '@aws-sdk/client-cloudwatch';
import { GetTopicAttributesCommand, SNSClient } from '@aws-sdk/client-sns';
import { UserError } from '../../lambda/core/user-error.ts';
import { clientConfig, type DeploymentTarget } from './deployment-target.ts';
import { explainError, withExplainedErrors } from './explain-error.ts';
import { alarmPrefix, listAlarms, ownAlarms } from './monitoring.ts';

/** Reads a stack's alarms and counts the subscribers of their topics. Both methods throw a UserError on failure. */
export interface AlarmInspection {
  /** Lists the receiver's alarms. `actions` has the ARNs of an alarm's enabled actions, and `metric` names its metric. */
  alarms(): Promise<
    readonly {
      readonly name: string;
      readonly metric?: string | undefined;
      readonly isFiring: boolean;
      readonly actions: readonly string[];
    }[]
  >;
  confirmedSubscribers(topicArn: string): Promise<number>;
}

/** Reads CloudWatch and SNS. */
export const createAlarmInspection = (target: Extract<DeploymentTarget, { kind: 'stack' }>): AlarmInspection => ({
  alarms: () =>
    withExplainedErrors(
      { service: 'cloudwatch', action: 'DescribeAlarms', resource: 'this account', isLocal: false },
      async () => {
        const client = new CloudWatchClient(clientConfig(target, 'cloudwatch'));
        const prefix = await alarmPrefix(target);
        return (await listAlarms(client, { AlarmNamePrefix: prefix })).flatMap((alarm) =>
          ownAlarms([alarm], prefix).map(({ name }) => ({
            name,
            metric: alarm.MetricName,
            isFiring: alarm.StateValue === 'ALARM',
            actions: alarm.ActionsEnabled === false ? [] : (alarm.AlarmActions ?? []),
          })),
        );
      },
    ),
  async confirmedSubscribers(TopicArn) {
    try {
      const { Attributes } = await new SNSClient(clientConfig(target, 'sns')).send(
        new GetTopicAttributesCommand({ TopicArn }),
      );
      return Number(Attributes?.['SubscriptionsConfirmed'] ?? 0);
    } catch (error) {
      // The usual advice would not help with a topic that the user has added.
      const howToGrant = 'SelfTestPolicyArn grants it, but only for the topic of alarmEmail.';
      const { message } = explainError(
        { service: 'sns', action: 'GetTopicAttributes', resource: 'that topic', isLocal: false, howToGrant },
        error,
      );
      throw new UserError(`cannot count the subscribers of ${TopicArn}: ${message}`);
    }
  },
});

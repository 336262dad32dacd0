import { describe, expect, it } from 'vitest';
import { aPreset, aStack, EVERYTHING, someSources } from '../support/stack/a-stack.ts';

const outputsOf = (built: ReturnType<typeof aStack>): Readonly<Record<string, { readonly Value: unknown }>> =>
  built.template.toJSON()['Outputs'];

describe('the stack outputs', () => {
  it('have the expected names', () => {
    expect(Object.keys(outputsOf(aStack()))).toEqual([
      'ApiUrl',
      'WebhookUrlPatient',
      'WebhookUrlSecondShop',
      'SigningSecretName',
      'InboxTableName',
      'OutboxTableName',
      'SequencesTableName',
      'TableNameAccounts',
      'EventsQueueUrl',
      'EventsDlqUrl',
      'BodiesBucketName',
      'ParkedBucketName',
      'OutboxQueueUrl',
      'OutboxDlqUrl',
      'HistoryTableName',
      'HistoryBucketName',
      'HistoryPayloadPolicyArn',
      'DashboardUrl',
      'MetricNamespace',
      'OperatorPolicyArn',
      'SelfTestPolicyArn',
      'FunctionNames',
    ]);
  });

  it('include the DNS target with a domain, and the alarm topic with alarmEmail', () => {
    const more = Object.keys(outputsOf(aStack(EVERYTHING))).filter((id) => !(id in outputsOf(aStack())));

    expect(more).toEqual(['DomainTarget', 'AlarmTopicArn']);
  });

  it("include each webhook URL, with the source's name unchanged", () => {
    expect(outputsOf(aStack())['WebhookUrlSecondShop']?.Value).toEqual({
      'Fn::Join': [
        '',
        [{ 'Fn::GetAtt': [expect.stringMatching(/^IngressApi/), 'ApiEndpoint'] }, '/webhooks/second-shop'],
      ],
    });
  });

  it('are rejected if two source names map to the same output ID', () => {
    const sources = someSources({ 'a-1': aPreset(), a1: aPreset() });

    expect(() => aStack({ sources })).toThrow(
      'two sources or tables would share the output WebhookUrlA1; rename one of them',
    );
  });
});

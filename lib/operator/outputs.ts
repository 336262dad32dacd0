import { CfnOutput } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { webhookPath } from '../../lambda/contract.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Parts } from '../parts.ts';

export interface OutputsProps extends Parts {
  readonly dashboardUrl: string;
  readonly operatorPolicyArn: string;
}

/**
 * What a person, the command line and the local stack need to know of a stack. Their logical ids are
 * a contract: scripts read them.
 *
 * @throws UserError when the names of two sources, or of two tables, would be one output.
 */
export function addOutputs(scope: Construct, props: OutputsProps): void {
  const { settings, storage, ingress, deliveries, reconciliation, history, alarmTopic } = props;
  const { queues: eventsQueues } = props.retries;
  const { queues: outboxQueues } = props.outbox;
  const taken = new Set<string>();
  const add = (id: string, value: string, description: string) => {
    if (taken.has(id)) throw new UserError(`two names become the one output ${id}; change one of them`);
    taken.add(id);
    // By the receiver alone, and not by its place in the tree, which would end it in a hash.
    new CfnOutput(scope, id, { value, description }).overrideLogicalId(`${settings.ownPart}${id}`);
  };

  add('ApiUrl', ingress.url, 'The HTTP API');
  if (ingress.domainTarget !== undefined) {
    add('DomainTarget', ingress.domainTarget, 'Where DNS has to lead your domain: a CNAME, or an alias record');
  }
  for (const { name: source } of props.sources) {
    add(
      `WebhookUrl${pascalCase(source)}`,
      `${ingress.url}${webhookPath(source, props.path)}`,
      `Paste it at the provider of ${source}`,
    );
  }
  add(
    'SigningSecretName',
    props.secret.arn,
    'Id of the secret with every signing secret: its ARN, which stands for its name everywhere',
  );
  if (reconciliation !== undefined) {
    add('ApiKeysName', reconciliation.apiKeys.arn, 'Id of the secret with the API keys of providers: its ARN');
  }
  add('InboxTableName', storage.inbox.tableName, 'What was applied');
  add('OutboxTableName', storage.outbox.tableName, 'Messages that are owed');
  add('SequencesTableName', storage.sequences.tableName, 'The last sequence applied, by resource');
  for (const { key, table } of storage.userTables) {
    add(`TableName${key.charAt(0).toUpperCase()}${key.slice(1)}`, table.tableName, `Your table ${key}`);
  }
  add('EventsQueueUrl', eventsQueues.events.queueUrl, 'Events that wait for their next attempt');
  add('EventsDlqUrl', eventsQueues.deadLetters.queueUrl, 'Events that were given up, with their raw bytes');
  add('BodiesBucketName', eventsQueues.bodies.bucketName, 'Bodies that are too large for a message');
  add('OutboxQueueUrl', outboxQueues.outbox.queueUrl, 'Messages for your consumers');
  add('OutboxDlqUrl', outboxQueues.deadLetters.queueUrl, 'Messages that a consumer gave up or received too often');
  if (deliveries !== undefined) {
    add('DeliveriesQueueUrl', deliveries.queues.deliveries.queueUrl, 'Messages that wait for their target');
    add('DeliveriesDlqUrl', deliveries.queues.deadLetters.queueUrl, 'Messages that their target did not take in a day');
  }
  if (history !== undefined) {
    add('HistoryTableName', history.table.tableName, 'Event history table');
    add('HistoryPayloadPolicyArn', history.payloadPolicyArn, 'IAM policy for operators who may read stored payloads');
  }
  add('DashboardUrl', props.dashboardUrl, 'Dedup hits and the rest');
  add('MetricNamespace', settings.metricNamespace, 'Where CloudWatch has its metrics');
  if (alarmTopic !== undefined) add('AlarmTopicArn', alarmTopic.topicArn, 'Where the alarms tell that they ring');
  add(
    'OperatorPolicyArn',
    props.operatorPolicyArn,
    'Attach it to who runs `oncehook --stack`: what that needs, and no more',
  );
}

/** `github-test` → `GithubTest`: an output's id is letters and digits only. */
const pascalCase = (source: string): string =>
  source
    .split('-')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');

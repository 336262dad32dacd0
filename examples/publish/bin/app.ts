import { Annotations, App, CfnOutput, Duration, Stack } from 'aws-cdk-lib';
import { EventBus, Rule } from 'aws-cdk-lib/aws-events';
import { SqsQueue } from 'aws-cdk-lib/aws-events-targets';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { Oncehook } from 'oncehook/cdk';

const app = new App();
// `npx cdk deploy` deploys the test stage. Add `-c stage=live` for the live one.
const stage: string = app.node.tryGetContext('stage') ?? 'test';
if (stage !== 'test' && stage !== 'live') throw new Error(`stage must be test or live, not ${stage}.`);
const stack = new Stack(app, stage === 'live' ? 'Publisher-live' : 'Publisher');

const alarmEmail: string | undefined = app.node.tryGetContext('alarmEmail') || undefined;
if (stage === 'live' && alarmEmail === undefined) {
  Annotations.of(stack).addWarningV2('alarmEmail', 'Alarms notify nobody. Set alarmEmail in cdk.json.');
}

/** Creates a queue for another service to read. */
function addQueue(id: string): Queue {
  const queue = new Queue(stack, id, { retentionPeriod: Duration.days(14), enforceSSL: true });
  new CfnOutput(stack, `${id}QueueUrl`, { value: queue.queueUrl });
  return queue;
}

// A bus drops the events that no rule matches. Add a rule for each service that needs some.
const billing = new EventBus(stack, 'Billing');
new Rule(stack, 'RefundsRule', {
  eventBus: billing,
  eventPattern: { source: ['stripe'], detailType: ['charge.refunded'] },
  targets: [new SqsQueue(addQueue('Refunds'))],
});

new Oncehook(stack, 'Oncehook', {
  entry: 'lambda/webhooks.ts',
  targets: { billing, invoices: addQueue('Invoices') },
  environment: { STAGE: stage },
  alarmEmail,
  alarmOnWarnings: stage === 'live',
  history: true,
});

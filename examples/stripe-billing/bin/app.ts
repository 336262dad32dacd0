import { Annotations, App, Stack } from 'aws-cdk-lib';
import { AttributeType, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Secret } from 'aws-cdk-lib/aws-secretsmanager';
import { Oncehook } from 'oncehook/cdk';

const app = new App();
// `npx cdk deploy` deploys the test stage. Add `-c stage=live` for the live one.
const stage: string = app.node.tryGetContext('stage') ?? 'test';
if (stage !== 'test' && stage !== 'live') throw new Error(`stage must be test or live, not ${stage}.`);
const stack = new Stack(app, stage === 'live' ? 'StripeBilling-live' : 'StripeBilling');

const alarmEmail: string | undefined = app.node.tryGetContext('alarmEmail') || undefined;
if (stage === 'live' && alarmEmail === undefined) {
  Annotations.of(stack).addWarningV2('alarmEmail', 'Alarms notify nobody. Set alarmEmail in cdk.json.');
}

const key = (name: string) => ({ name, type: AttributeType.STRING });
const billing = new TableV2(stack, 'Billing', {
  partitionKey: key('pk'),
  sortKey: key('sk'),
  globalSecondaryIndexes: [{ indexName: 'gsi1', partitionKey: key('gsi1pk'), sortKey: key('gsi1sk') }],
  pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true },
  deletionProtection: stage === 'live',
});

new Oncehook(stack, 'Oncehook', {
  entry: 'lambda/webhooks.ts',
  tables: { billing },
  secrets: { stripeKey: Secret.fromSecretNameV2(stack, 'StripeKey', `stripe-billing/${stage}/key`) },
  environment: { STAGE: stage },
  alarmEmail,
  alarmOnWarnings: stage === 'live',
  history: { effects: true },
});

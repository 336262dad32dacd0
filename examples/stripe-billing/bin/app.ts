import { App, Stack } from 'aws-cdk-lib';
import { AttributeType, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Secret } from 'aws-cdk-lib/aws-secretsmanager';
import { Oncehook } from 'oncehook/cdk';

const stack = new Stack(new App(), 'StripeBilling');
const key = (name: string) => ({ name, type: AttributeType.STRING });
const billing = new TableV2(stack, 'Billing', {
  partitionKey: key('pk'),
  sortKey: key('sk'),
  globalSecondaryIndexes: [{ indexName: 'gsi1', partitionKey: key('gsi1pk'), sortKey: key('gsi1sk') }],
});

new Oncehook(stack, 'Oncehook', {
  entry: 'lambda/webhooks.ts',
  tables: { billing },
  secrets: { stripeKey: Secret.fromSecretNameV2(stack, 'StripeKey', 'stripe-billing/key') },
  history: true,
});

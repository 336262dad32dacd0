import { App, Stack } from 'aws-cdk-lib';
import { Secret } from 'aws-cdk-lib/aws-secretsmanager';
import { Oncehook } from 'oncehook/cdk';

const stack = new Stack(new App(), 'StripePostgres');

new Oncehook(stack, 'Oncehook', {
  entry: 'lambda/webhooks.ts',
  secrets: { databaseUrl: Secret.fromSecretNameV2(stack, 'DatabaseUrl', 'stripe-postgres/url') },
  // Each running function holds one database connection.
  workConcurrency: 5,
  history: true,
});

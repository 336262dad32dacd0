import { App, Stack } from 'aws-cdk-lib';
import { AttributeType, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Secret } from 'aws-cdk-lib/aws-secretsmanager';
import { Oncehook } from 'oncehook/cdk';

const stack = new Stack(new App(), 'GitHubApp');
const repositories = new TableV2(stack, 'Repositories', {
  partitionKey: { name: 'repositoryId', type: AttributeType.NUMBER },
});

new Oncehook(stack, 'Oncehook', {
  entry: 'lambda/webhooks.ts',
  tables: { repositories },
  secrets: { githubApp: Secret.fromSecretNameV2(stack, 'Credentials', 'github-app/credentials') },
  environment: { SENTRY_DSN: stack.node.tryGetContext('sentryDsn') ?? '' },
  history: true,
});

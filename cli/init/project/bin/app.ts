import { App, Stack } from 'aws-cdk-lib';
import { AttributeType, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Oncehook } from 'oncehook/cdk';

const stack = new Stack(new App(), 'Webhooks');
const accounts = new TableV2(stack, 'Accounts', {
  partitionKey: { name: 'accountId', type: AttributeType.STRING },
});

new Oncehook(stack, 'Oncehook', { entry: 'lambda/webhooks.ts', tables: { accounts }, history: true });

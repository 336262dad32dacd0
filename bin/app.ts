/**
 * The CDK app of this repository: a webhook receiver, and the table that its handlers write to. Its settings are in
 * `cdk.json`.
 */
import { App, Stack } from 'aws-cdk-lib';
import { AttributeType, TableEncryptionV2, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { Key } from 'aws-cdk-lib/aws-kms';
import { readContext } from '../lib/config/settings.ts';
import { Oncehook } from '../lib/oncehook.ts';

const app = new App();
const { stage, region, ...settings } = readContext(app.node.getAllContext());
const { customerKeyArn, removalPolicy } = settings;
const stack = new Stack(app, `Oncehook-${stage}`, { description: 'Oncehook webhook receiver', env: { region } });

const accounts = new TableV2(stack, 'Accounts', {
  partitionKey: { name: 'accountId', type: AttributeType.STRING },
  pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true },
  encryption:
    customerKeyArn === undefined
      ? TableEncryptionV2.dynamoOwnedKey()
      : TableEncryptionV2.customerManagedKey(Key.fromKeyArn(stack, 'Key', customerKeyArn)),
  removalPolicy,
  deletionProtection: stage === 'prod',
});
// What it was called when the receiver made it: another id would replace the table.
stack.renameLogicalId('AccountsBE8A900E', 'StorageTablesaccounts8A29DA60');

// CDK leaves the id `Default` out of logical ids and names: in this repository the stack is the receiver's own.
new Oncehook(stack, 'Default', { entry: 'lambda/webhooks.ts', tables: { accounts }, ...settings });

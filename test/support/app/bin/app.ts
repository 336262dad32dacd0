/**
 * The CDK app of the library's tests. They do not use the clone's, because its owner may change it. This one has the
 * names that the clone was released with, so that it opens the data of earlier releases.
 */
import { AttributeType, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { App, type CfnResource, Stack } from 'aws-cdk-lib/core';
import { readContext } from '../../../../lib/config/settings.ts';
import { Oncehook } from '../../../../lib/oncehook.ts';
import { FEATURE_FLAGS } from '../../stack/feature-flags.ts';

const app = new App({ context: FEATURE_FLAGS });
const { stage, region, ...settings } = readContext(app.node.getAllContext());
const stack = new Stack(app, `Oncehook-${stage}`, { env: { region } });

const accounts = new TableV2(stack, 'Accounts', { partitionKey: { name: 'accountId', type: AttributeType.STRING } });
(accounts.node.defaultChild as CfnResource).overrideLogicalId('StorageTablesaccounts8A29DA60');

new Oncehook(stack, 'Default', {
  entry: app.node.tryGetContext('test:entry') ?? 'lambda/webhooks.ts',
  tables: { accounts },
  ...settings,
});

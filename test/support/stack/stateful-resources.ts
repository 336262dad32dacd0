import { readFileSync } from 'node:fs';
import type { Template } from 'aws-cdk-lib/assertions';
import { resourcesOf } from './template.ts';

const STATEFUL = ['AWS::DynamoDB::GlobalTable', 'AWS::SecretsManager::Secret', 'AWS::SQS::Queue', 'AWS::S3::Bucket'];

/** The resources that hold data, by logical ID, with the properties whose change would replace them. */
export const statefulOf = (template: Template) =>
  Object.fromEntries(
    Object.entries(resourcesOf(template))
      .filter(([, { Type }]) => STATEFUL.includes(Type))
      .map(([id, { Type, Properties }]) => [
        id,
        {
          Type,
          KeySchema: Properties.KeySchema,
          AttributeDefinitions: Properties.AttributeDefinitions,
          GlobalSecondaryIndexes: Properties.GlobalSecondaryIndexes,
          FifoQueue: Properties.FifoQueue,
          Name: Properties.TableName ?? Properties.Name ?? Properties.QueueName ?? Properties.BucketName,
        },
      ]),
  );

/** Those of the released clone, by stage. */
export const RELEASED_STATEFUL: Readonly<Record<string, unknown>> = JSON.parse(
  readFileSync(new URL('../../golden/stack/stateful-resources.json', import.meta.url), 'utf8'),
);

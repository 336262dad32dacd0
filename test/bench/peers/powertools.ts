/**
 * An alternative to Oncehook for comparison: it makes the same write and sends the same message, wrapped in Powertools
 * Idempotency.
 */
import { IdempotencyConfig, makeIdempotent } from '@aws-lambda-powertools/idempotency';
import { DynamoDBPersistenceLayer } from '@aws-lambda-powertools/idempotency/dynamodb';
import { DynamoDBClient, TransactWriteItemsCommand } from '@aws-sdk/client-dynamodb';
import { type ApiEvent, log, readSlip, type Slip } from '../sides/slip.ts';

const client = new DynamoDBClient({});
const config = new IdempotencyConfig({});

async function credit(_id: string, slip: Slip): Promise<{ readonly account: string }> {
  await client.send(
    new TransactWriteItemsCommand({
      TransactItems: [
        {
          Update: {
            TableName: 'accounts',
            Key: { accountId: { S: slip.account } },
            UpdateExpression: 'ADD balance :amount, entries :one',
            ExpressionAttributeValues: { ':amount': { N: `${slip.amount}` }, ':one': { N: '1' } },
          },
        },
        {
          Put: {
            TableName: 'outbox',
            Item: { id: { S: slip.id }, topic: { S: 'receipt.requested' }, payload: { S: JSON.stringify(slip) } },
          },
        },
      ],
    }),
  );
  log(slip, 'applied');
  return { account: slip.account };
}

const creditOnce = makeIdempotent(credit, {
  persistenceStore: new DynamoDBPersistenceLayer({ tableName: 'seen', awsSdkV3Client: client }),
  config,
  dataIndexArgument: 0,
});

export async function handler(
  event: ApiEvent,
  context: Parameters<typeof config.registerLambdaContext>[0],
): Promise<{ readonly statusCode: number }> {
  config.registerLambdaContext(context);
  const slip = readSlip(event);
  await creditOnce(slip.id, slip);
  return { statusCode: 200 };
}

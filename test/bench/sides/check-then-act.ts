/**
 * The naive approach: check whether the event was applied, apply it, then record it. Concurrent duplicates are both
 * applied.
 */
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { DynamoDBDocumentClient, GetCommand, PutCommand, UpdateCommand } from '@aws-sdk/lib-dynamodb';
import { type ApiEvent, log, readSlip } from './slip.ts';

const client = DynamoDBDocumentClient.from(new DynamoDBClient({}));

export async function handler(event: ApiEvent): Promise<{ readonly statusCode: number }> {
  const slip = readSlip(event);
  const { Item: done } = await client.send(new GetCommand({ TableName: 'seen', Key: { id: slip.id } }));
  if (done === undefined) {
    await client.send(
      new UpdateCommand({
        TableName: 'accounts',
        Key: { accountId: slip.account },
        UpdateExpression: 'ADD balance :amount, entries :one',
        ExpressionAttributeValues: { ':amount': slip.amount, ':one': 1 },
      }),
    );
    await client.send(new PutCommand({ TableName: 'seen', Item: { id: slip.id, at: new Date().toISOString() } }));
  }
  log(slip, done === undefined ? 'applied' : 'duplicate');
  return { statusCode: 200 };
}

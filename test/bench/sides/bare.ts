/** The calls of Oncehook and nothing else: it is handed the very inputs that Oncehook sent, with other names in them. */
import {
  DynamoDBClient,
  PutItemCommand,
  type PutItemCommandInput,
  TransactWriteItemsCommand,
  type TransactWriteItemsCommandInput,
} from '@aws-sdk/client-dynamodb';

const client = new DynamoDBClient({});

interface Inputs {
  readonly claim: PutItemCommandInput;
  readonly commit: TransactWriteItemsCommandInput;
}

export async function handler({ claim, commit }: Inputs): Promise<{ readonly statusCode: number }> {
  try {
    await client.send(new PutItemCommand(claim));
  } catch (error) {
    if (error instanceof Error && error.name === 'ConditionalCheckFailedException') return { statusCode: 200 };
    throw error;
  }
  await client.send(new TransactWriteItemsCommand(commit));
  return { statusCode: 200 };
}

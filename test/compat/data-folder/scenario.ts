/** The scenario that the recorder and the test share. It uses only the emulator features that every release has. */
import { DynamoDBClient, GetItemCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { writeJson } from '../../../packages/local/gateway/protocols/json-response.ts';
import { send, standardDelivery } from '../../support/providers/official-senders.ts';

/** The emulator options. The dedup window is `forever`, so that the recorded rows never expire. */
export const OPTIONS = { stateFile: false, schedules: false, context: { dedupWindowDays: 'forever' } } as const;

export const clientOf = ({ endpoints, region, credentials }: LocalAws): DynamoDBClient =>
  new DynamoDBClient({ endpoint: endpoints.dynamodb, region, credentials: { ...credentials } });

/** Sends an event and returns its outcome. Equal arguments give the same ID and body. */
export async function deliver(
  aws: LocalAws,
  type: string,
  account: string,
  value: number,
  more = {},
): Promise<unknown> {
  const [secret = ''] = aws.secrets['shop'] ?? [];
  const id = `${type}-${account}-${value}`;
  const delivery = standardDelivery(secret, id, type, { account, value, ...more }, new Date('2026-01-01'));
  return (await send(aws.apiUrl, 'shop', delivery)).outcome;
}

export async function readAccount(aws: LocalAws, account: string): Promise<Record<string, unknown>> {
  const get = new GetItemCommand({ TableName: aws.tables['accounts'], Key: { accountId: { S: account } } });
  return unmarshall((await clientOf(aws).send(get)).Item ?? {});
}

/** The items of a table in DynamoDB's JSON. */
export async function scan(aws: LocalAws, table: string): Promise<object[]> {
  const { Items = [] } = await clientOf(aws).send(new ScanCommand({ TableName: aws.tables[table] }));
  return JSON.parse(writeJson(Items));
}

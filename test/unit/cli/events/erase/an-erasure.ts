/** What the tests of `events erase --complete` share. */
import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import type { anUntaggedMailer } from '../../../../support/history/a-buyer.ts';

export type Shop = Awaited<ReturnType<typeof anUntaggedMailer>>;

export const DECIDED = '--complete --reason request --yes';

/** Each event's status, followed by `erased` if it is. */
export const statesIn = async (m: Pick<Shop, 'json'>): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await m.json('events list --limit 1000')).map(({ key, status, payload }) => [
      key,
      payload === 'erased' ? `${status} erased` : status,
    ]),
  );

export const setOnRow = (m: Shop, TableName: string, id: string, name: string, S: string) =>
  m.stage.client.send(
    new UpdateItemCommand({
      TableName,
      Key: { id: { S: id } },
      UpdateExpression: 'SET #name = :value',
      ExpressionAttributeNames: { '#name': name },
      ExpressionAttributeValues: { ':value': { S } },
    }),
  );

/** What the tests of `events erase --complete` share. */
import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { defineSources, Permanent } from '../../../../../lambda/oncehook.ts';
import { shopPreset } from '../../../../support/flows/a-receiver.ts';
import { ANN, type anUntaggedMailer } from '../../../../support/history/a-buyer.ts';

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

/** Entries for the source `batch`. */
export const ann = { id: 'a', type: 'paid', customer: 'cus_ann', email: ANN };
export const other = (id: string, type = 'paid') => ({ id, type, customer: `cus_${id}` });

export const erase = (selection: string, flags = '--complete --whole-batch'): string =>
  `events erase ${selection} --reason request --yes ${flags}`.trim();

export async function deliver(m: Pick<Shop, 'deliverBatch' | 'pass'>, ...batches: readonly (readonly object[])[]) {
  for (const batch of batches) await m.deliverBatch(batch).then(() => m.pass(1));
}

/** Replaces the source `batch`. With `hasOwnIds`, an event's ID also names its customer. */
export function deployBatch(
  m: Pick<Shop, 'deploySources'>,
  provider = shopPreset({ batch: '$' }),
  hasOwnIds = false,
): void {
  const on = { paid: async () => {}, broken: () => Promise.reject(new Permanent('no such plan')) };
  const customerOf = ({ body }: { readonly body: unknown }): string => Object(body).customer;
  const id = (event: { readonly id: string; readonly body: unknown }) => `${event.id}-${customerOf(event)}`;
  m.deploySources(
    defineSources({ batch: { provider, on, tags: (event) => [customerOf(event)], ...(hasOwnIds && { id }) } }),
  );
}

/** Follows "Correct a wrong account" in the README of `stripe-credits`. */
import { DynamoDBClient, TransactWriteItemsCommand } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { paid, refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { tables } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { root, sectionOf } from './pages.ts';

// A static import would apply the template's declaration of `Topics` to the whole repository.
const { sources } = await import(`${root}/examples/stripe-credits/lambda/webhooks.ts`);
const section = sectionOf('examples/stripe-credits/README.md', 'Correct a wrong account');

const add = (accountId: string, credits: number) => ({
  TableName: tables['accounts'],
  Key: { accountId: { S: accountId } },
  UpdateExpression: 'ADD credits :credits',
  ExpressionAttributeValues: { ':credits': { N: String(credits) } },
});

function moveToBob(credits: number) {
  const payment = {
    TableName: tables['payments'],
    Key: { paymentId: { S: 'pi_1' } },
    UpdateExpression: 'SET payment.pack.accountId = :right',
    ConditionExpression: /```text\n(.+)/.exec(section)?.[1],
    ExpressionAttributeValues: { ':wrong': { S: 'ada' }, ':right': { S: 'bob' }, ':moved': { N: String(credits) } },
  };
  const TransactItems = [payment, add('ada', -credits), add('bob', credits)].map((Update) => ({ Update }));
  // The test receiver points this client at its own tables.
  return new DynamoDBClient().send(new TransactWriteItemsCommand({ TransactItems }));
}

it('rejects an outdated or repeated correction, and applies later events to the right account', async () => {
  await using receiver = await testReceiver({
    sources,
    tables: { accounts: { partitionKey: 'accountId' }, payments: { partitionKey: 'paymentId' } },
  });
  for (const body of [paid(), refund('re_1', 200)]) await receiver.send('stripe', body);

  await expect(moveToBob(500)).rejects.toThrow('ConditionalCheckFailed');
  await moveToBob(400);
  await expect(moveToBob(400)).rejects.toThrow('ConditionalCheckFailed');
  for (const body of [paid(), refund('re_2', 100)]) await receiver.send('stripe', body);

  expect(receiver.items('accounts')).toEqual([
    { accountId: 'ada', credits: 0 },
    { accountId: 'bob', credits: 350 },
  ]);
});

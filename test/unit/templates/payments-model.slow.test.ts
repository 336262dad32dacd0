/** A seed fixes the events, but not their interleaving, because `spend` waits for a random time after a conflict. */
import { CreateTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { clientOptions } from '../../../packages/local/base/client-options.ts';
import { transactionCanceled } from '../../../packages/local/services/dynamodb/embedded/errors.ts';
import { buildCreateTable } from '../../../packages/local/testing/tables.ts';
import type { DynamoStage } from '../../support/dynamodb-stage.ts';
import { checkLedger } from '../../support/payments/check-ledger.ts';
import type { Faults } from '../../support/payments/faults.ts';
import { copyTemplate, importApp, LEDGER_TABLES } from '../../support/payments/template.ts';
import { lostResponse } from '../../support/protocol.ts';

/** The application's own SDK client, on the stage's tables. */
const createClient = (stage: DynamoStage, faults: Faults): DynamoDBClient =>
  new DynamoDBClient({
    ...clientOptions('http://127.0.0.1', 'us-east-1', { accessKeyId: 'test', secretAccessKey: 'test' }),
    maxAttempts: 1,
    requestHandler: {
      async handle({ headers, body }: { headers: Record<string, string>; body: string | Uint8Array }) {
        const name = `${headers['x-amz-target']?.split('.')[1]}Command`;
        // A client request token lasts ten minutes, so the safety of a repeat must not depend on it.
        const { ClientRequestToken: _, ...input } = JSON.parse(
          typeof body === 'string' ? body : new TextDecoder().decode(body),
        );
        await faults.delay();
        const [statusCode, output] = await stage.client.send({ constructor: { name }, input } as never).then(
          (result) => [200, result] as const,
          (error) => [400, { ...error, __type: error.name, message: error.message }] as const,
        );
        // An item that another transaction holds reports the conflict, and not whether its condition is met.
        if ('CancellationReasons' in output && faults.strikes('conflict that hides a condition', 0.15)) {
          output.CancellationReasons[0] = { Code: 'TransactionConflict' };
        }
        if (faults.strikes('lost response to the application', 0.15)) throw lostResponse();
        return { response: { statusCode, headers: {}, body: Buffer.from(JSON.stringify(output)) } };
      },
    },
  });

/** Cancels some transactions on an account, as DynamoDB does when another one is in progress. */
function injectConflicts(stage: DynamoStage, faults: Faults): void {
  stage.intercept(({ input }) => {
    const items: object[] = Object(input).TransactItems ?? [];
    const account = items.findIndex((item) => Object.values(item)[0].TableName === 'accounts');
    if (account < 0 || !faults.strikes('transaction conflict', 0.05)) return undefined;
    const reasons = items.map((_, n) => ({ Code: n === account ? 'TransactionConflict' : 'None' }));
    return { before: transactionCanceled(reasons) };
  });
}

it('the ledger of stripe-credits agrees with a model of Stripe payments', async () => {
  const project = copyTemplate('stripe-credits');
  const { spend, grant, movePayment, importLedger, statement } = await importApp(project);
  const { correctCredits } = await import(`${project}/lambda/correct-credits.ts`);

  await checkLedger({
    webhooks: await import(`${project}/lambda/webhooks.ts`),
    correctCredits,
    seeds: 2,
    faults: ['lost response to the application', 'transaction conflict', 'conflict that hides a condition'],
    async open(stage, faults) {
      for (const name of ['payments', 'entries'] as const) {
        await stage.client.send(new CreateTableCommand(buildCreateTable(name, LEDGER_TABLES[name])));
      }
      const existing = { accountId: 'ada', plan: 'pro' };
      await stage.put('accounts', existing);
      injectConflicts(stage, faults);
      const store = {
        client: createClient(stage, faults),
        accounts: 'accounts',
        payments: 'payments',
        entries: 'entries',
      };
      return {
        spend: (request) => spend(store, request),
        grant: (request) => grant(store, request),
        movePayment: (move) => movePayment(store, move),
        importLedger: (exported) => importLedger(store, exported),
        statement: (accountId) => statement(store, accountId),
        async balances() {
          const accounts = await stage.items('accounts');
          expect(accounts, 'other attributes are preserved').toContainEqual(expect.objectContaining(existing));
          return Object.fromEntries(accounts.map(({ accountId, credits = 0 }) => [accountId, credits]));
        },
      };
    },
  });
});

/** A shop on which tests follow the manual's procedures. Each buyer pays once, and is owed 500 credits and one receipt. */
import { CreateTableCommand } from '@aws-sdk/client-dynamodb';
import { expect } from 'vitest';
import { paid } from '../../../examples/stripe-credits/test/scenarios.ts';
import { hours } from '../../../lambda/core/time.ts';
import {
  type Consumer,
  defineSources,
  type Handler,
  onceConsumer,
  stripe,
  type Work,
} from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { aMailer } from '../history/a-mailer.ts';
import { copyTemplate, LEDGER_TABLES } from '../payments/template.ts';
import { commandWith } from './pages.ts';

/** A replay repeats the writes and messages of the first, but not of the second. */
export const HANDLERS = ['a handler that adds', 'a ledger'] as const;
export const OWED = { credits: 500, receipts: 1 };
export const TYPE = 'checkout.session.completed';

export const sessionOf = ({ body }: { readonly body: unknown }) => Object(body).data.object;

/** Emits the receipt of an event, and nothing else. */
export async function sendReceipt(event: { readonly body: unknown }, work: Pick<Work, 'emit'>): Promise<void> {
  const { id, client_reference_id: accountId } = sessionOf(event);
  work.emit('receipt.requested', { accountId, credits: 500, sessionId: id });
}

/** The receiver, worker, consumer and CLI, with the source `stripe`. An event's ID is its buyer, or `buyer-twin`. */
export async function aCheckout(consumer: Consumer, options?: { readonly effects: boolean }) {
  const m = await aMailer({ consumer, ...options });
  function attempt(line: string) {
    m.clock.advance(1000);
    const words = line.replaceAll(/npx oncehook | --stack \S+/g, '').match(/'[^']*'|\S+/g) ?? [];
    const [command = '', ...rest] = words.map((word) => word.replaceAll("'", ''));
    return m.run(command, ...rest, '--yes');
  }
  async function follow(line: string): Promise<readonly string[]> {
    const { code, notes, printed } = await attempt(line);
    expect(code, `${line}\n${notes}`).toBe(0);
    return printed;
  }
  return {
    ...m,
    attempt,
    follow,
    deployHandler(release: string, handler: Handler | undefined, repair: Handler = sendReceipt): void {
      const repairs = { 'send-receipt': { [TYPE]: sendReceipt }, tenfold: { [TYPE]: repair } };
      const on = { 'customer.created': async () => {}, ...(handler && { [TYPE]: handler }) };
      m.deploySources(defineSources({ stripe: { provider: { ...stripe(), limitsResends: true }, on, repairs } }));
      m.release(release);
    },
    async buy(...ids: readonly string[]): Promise<void> {
      for (const id of ids) {
        const buyer = id.replace('-twin', '');
        const event = paid({ id: `cs_${buyer}`, payment_intent: `pi_${buyer}`, client_reference_id: buyer });
        m.clock.advance(1000);
        await m.sendSigned('stripe', { body: JSON.stringify({ ...event, id }) });
      }
    },
    async settle(): Promise<void> {
      m.clock.advance(hours(1));
      await m.pass(2);
    },
    async sendMessageAgain(eventId: string): Promise<void> {
      await follow(commandWith('docs/operations/stop-and-discard.md', 'events repair').replace('evt_1PqZ', eventId));
    },
  };
}

function add(work: Pick<Work, 'write'>, accountId: string, attribute: string, amount: number): void {
  const update = { UpdateExpression: `ADD ${attribute} :amount`, ExpressionAttributeValues: { ':amount': amount } };
  work.write({ Update: { TableName: TABLES.accounts, Key: { accountId }, ...update } });
}

/** A handler, and the repair of its tenfold credit. */
async function codeOf(kind: (typeof HANDLERS)[number]): Promise<{ handler: Handler; repair: Handler }> {
  if (kind === 'a handler that adds') {
    return {
      async handler(event, work) {
        const { id, client_reference_id: buyer, metadata } = sessionOf(event);
        work.alsoOnce(`checkout:${id}`);
        add(work, buyer, 'credits', Number(metadata.credits));
        await sendReceipt(event, work);
      },
      repair: async (event, work) => add(work, sessionOf(event).client_reference_id, 'credits', -4500),
    };
  }
  const project = copyTemplate('stripe-credits');
  const { onSession } = await import(`${project}/lambda/handlers.ts`);
  const { record } = await import(`${project}/lambda/ledger.ts`);
  const correct = ({ pack }: { pack: object }) => Object.assign(pack, { credits: 500 });
  return { handler: onSession, repair: (event, work) => record(work, sessionOf(event).payment_intent, correct) };
}

/** The shop in DynamoDB. Its ledger is that of `stripe-credits`. */
export async function aCreditShop(kind: (typeof HANDLERS)[number]) {
  const { handler, repair } = await codeOf(kind);
  const m = await aCheckout(
    onceConsumer<{ accountId: string }>(async ({ payload }, work) => {
      add(work, payload.accountId, 'receipts', 1);
    }),
  );
  for (const TableName of ['payments', 'entries'] as const) {
    const keys = Object.values(LEDGER_TABLES[TableName]);
    await m.stage.client.send(
      new CreateTableCommand({
        TableName,
        BillingMode: 'PAY_PER_REQUEST',
        KeySchema: keys.map((AttributeName, n) => ({ AttributeName, KeyType: n === 0 ? 'HASH' : 'RANGE' })),
        AttributeDefinitions: keys.map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
      }),
    );
  }
  m.deployHandler('good', handler);
  return {
    ...m,
    handler,
    repair,
    /** A bad release's handler, which grants ten times the credits. */
    tenfold: ((event, work) => {
      const object = { ...sessionOf(event), metadata: { credits: '5000' } };
      return handler({ ...event, body: { data: { object } } }, work);
    }) satisfies Handler,
    accounts: async () =>
      Object.fromEntries((await m.stage.items('accounts')).map(({ accountId, ...rest }) => [accountId, rest])),
  };
}

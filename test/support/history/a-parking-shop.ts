import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { hours } from '../../../lambda/core/time.ts';
import type { Handler, HmacOptions, WebhookEvent, Work } from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { shopPreset } from '../flows/a-receiver.ts';
import { aMailer } from './a-mailer.ts';

export const fieldOf = ({ body }: Pick<WebhookEvent<unknown>, 'body'>, name: string) => Object(body)[name];

const ACCOUNT = { TableName: TABLES.accounts, Key: { accountId: 'cus_7' } };

const adding = (amount: number) => ({
  ...ACCOUNT,
  UpdateExpression: 'ADD balance :amount',
  ExpressionAttributeValues: { ':amount': amount },
});

export const add = (work: Pick<Work, 'write'>, amount: number): void => work.write({ Update: adding(amount) });

/** Adds the event's amount to the balance. */
export const credit: Handler = async (event, work) => add(work, fieldOf(event, 'amount'));

/** A provider whose events have an ID and a time. */
export const provider = (options: Partial<HmacOptions> = {}) =>
  shopPreset({ id: '$.id', eventTime: { from: '$.at', unit: 's' }, ...options });

/** The whole system with one account, as its owner sees it: they deploy, run commands and wait, and a provider sends events. */
export async function aParkingShop(options: Parameters<typeof aMailer>[0] = {}) {
  const h = await aMailer(options);
  const sent = new Map<string, string>();
  const settle = (): Promise<void> => h.pass(1);

  async function post(body: string): Promise<void> {
    await h.sendSigned('ledger', { body });
    await settle();
  }

  /** Deploys the source `ledger`. By default, `paid` credits the account. */
  async function deploy(definition: Parameters<typeof h.release>[1] = {}): Promise<void> {
    h.release('shop', {
      provider: provider(),
      on: { paid: credit },
      retryFor: hours(20),
      tags: () => [],
      ...definition,
    });
    await h.makeReady();
  }

  function bodyOf(id: string, fields: object = {}): string {
    const body = JSON.stringify({ id, type: 'paid', amount: 100, at: Math.floor(h.clock.now() / 1000), ...fields });
    sent.set(id, body);
    return body;
  }

  return {
    ...h,
    deploy,
    bodyOf,
    post,
    settle,
    /** Sends a new event, which is a payment of 100 unless `fields` say otherwise. */
    send: (id: string, fields: object = {}) => post(bodyOf(id, fields)),
    resend: (id: string) => post(sent.get(id) ?? ''),
    /** Lets the worker and the consumer run once an hour. */
    async wait(count: number): Promise<void> {
      for (let n = 0; n < count; n += 1) {
        h.clock.advance(hours(1));
        await settle();
      }
    },
    /** Runs a command, confirms it if it asks, and lets the worker take what it has queued. */
    async oncehook(...words: readonly string[]) {
      const operator = h.operate();
      const asks = /^(dlq (redrive|discard)|inbox clear|events (park|repair|replay|retry))/.test(words.join(' '));
      const code = await operator.run(...words, ...(asks ? ['--yes'] : []));
      await h.pass(3);
      const output = [...operator.printed, Buffer.concat(operator.written).toString(), ...operator.noted];
      return { code, printed: operator.printed, output: output.filter(Boolean).join('\n') };
    },
    balance: async (): Promise<unknown> => (await h.balances())['cus_7'] ?? 0,
    /** Changes the balance outside Oncehook. */
    addByHand: (amount: number) =>
      h.stage.client.send(
        new UpdateItemCommand({
          ...adding(amount),
          Key: { accountId: { S: 'cus_7' } },
          ExpressionAttributeValues: { ':amount': { N: String(amount) } },
        }),
      ),
  };
}

import { splitTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { aMailer } from './a-mailer.ts';

/** Adds `amount` to the tenant's account, and emits a receipt. */
export const book =
  (amount: number): Handler =>
  async ({ tenant }, work) => {
    const add = { UpdateExpression: 'ADD balance :amount', ExpressionAttributeValues: { ':amount': amount } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: tenant }, ...add } });
    work.emit('receipt', { to: tenant });
    return { customer: 'cus_7' };
  };

/** A mailer whose source `ledger` has tenants. In the tests, `acme` is a prefix of the other tenant's ID, `acme2`. */
export async function aTenantLedger({ isOff = false } = {}) {
  const m = await aMailer({ isOff });
  const release: typeof m.release = (name, definition) =>
    m.release(name, { findTenant: (id) => ({ id, secrets: `secret-${id}` }), on: { paid: book(1) }, ...definition });
  release('good');

  function post(source: string, body: object) {
    m.clock.advance(1000);
    return m.sendSigned(source, { body: JSON.stringify(body), secret: `secret-${splitTenant(source).tenant}` });
  }

  return {
    ...m,
    release,
    /** Both tenants send this body at the same time. */
    async postBoth(body: object): Promise<void> {
      await post('ledger/acme', body);
      m.clock.advance(-1000);
      await post('ledger/acme2', body);
    },
    payFor: (tenant: string, id: string) => post(`ledger/${tenant}`, { id, type: 'paid', customer: 'cus_7' }),
    /** Everything that the inbox and history store under a tenant's keys. */
    async itemsOf(tenant: string) {
      const items = [...(await m.items()), ...(await m.items(TABLES.inbox))];
      return items.filter(({ id }) => id?.S?.includes(`/${tenant}#`));
    },
    /** Runs the commands that a text suggests, in order. */
    async runSuggested(text: string): Promise<void> {
      for (const [, command] of text.matchAll(/npx oncehook (.*)/g)) await m.run(`${command} --yes`);
    },
  };
}

export const paid = (id: string, more: object = {}): object => ({ id, type: 'paid', customer: 'cus_7', ...more });

export const failing: Handler = () => Promise.reject(new Error('down'));

/** The application that the recorder and the tests share. It takes its Oncehook and its test rig as arguments, so any release can run it. */
import type { Publication } from '../../../lambda/core/publication.ts';
import type * as Api from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import type { aMailer } from '../../support/history/a-mailer.ts';
import type { createTestSystem } from '../../support/history/test-system.ts';

type Oncehook = Pick<typeof Api, 'defineSources' | 'hmac' | 'publish'>;

export const STORED_TABLES = [TABLES.inbox, TABLES.sequences, TABLES.accounts, 'history'];
export const QUEUES = [CONFIG.eventsQueueUrl, CONFIG.eventsDlqUrl, CONFIG.outboxQueueUrl, CONFIG.outboxDlqUrl];

/** Each tenant's payment of an order adds 10 to the account `<tenant>:<order>`, and emits a receipt. The repair subtracts 9. */
export async function createShops(create: typeof aMailer) {
  const m = await create();
  const failing = new Set<string>();
  const credit =
    (amount: number): Api.Handler =>
    async ({ tenant, body }, work) => {
      const { order } = Object(body);
      if (failing.has(order)) throw new Error('the ledger is closed');
      const add = { UpdateExpression: 'ADD balance :amount', ExpressionAttributeValues: { ':amount': amount } };
      work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: `${tenant}:${order}` }, ...add } });
      if (amount < 0) return;
      work.alsoOnce(`order:${order}`);
      work.emit('receipt', { to: tenant });
    };
  m.release('v1', {
    findTenant: (id) => ({ id, secrets: `secret-${id}` }),
    on: { paid: credit(10) },
    repairs: { tenfold: { paid: credit(-9) } },
  });
  function payFor(tenant: string, id: string, order = id) {
    m.clock.advance(1000);
    const body = JSON.stringify({ id, type: 'paid', order, customer: 'cus_7' });
    return m.sendSigned(`ledger/${tenant}`, { body, secret: `secret-${tenant}` });
  }
  return { ...m, failing, payFor };
}

/** The source `relay` publishes to two targets, except those in `down`. */
export async function createRelay(create: typeof createTestSystem, api: Oncehook) {
  const sent: [target: string, key: string][] = [];
  const down = new Set<string>();
  const provider = api.hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
  const h = await create({
    sources: api.defineSources({ relay: { provider, on: { paid: api.publish(['orders', 'audit']) } } }),
    targets: {
      checkBus: async () => undefined,
      send: async (target: string, { key }: Publication) =>
        down.has(target) ? { kind: 'failed', reason: 'down' } : { kind: 'accepted', id: `${sent.push([target, key])}` },
    },
  });
  return { ...h, sent, down };
}

/** Each payment emits a receipt to its customer, at the domain that was last deployed with `mailAt`. */
export async function createReceipts(create: typeof aMailer) {
  const m = await create();
  function mailAt(domain: string): void {
    const paid: Api.Handler = async ({ body }, work) => {
      const to = `${Object(body).customer}@${domain}`;
      work.emit('receipt', { to });
      return { to };
    };
    m.release(domain, { on: { paid } });
  }
  return { ...m, mailAt };
}

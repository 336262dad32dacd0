import { GetItemCommand } from '@aws-sdk/client-dynamodb';
import { decodeRow } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { SHOP } from '../flows/a-receiver.ts';
import { EVENTS } from '../receiver.ts';
import { createTestSystem } from './test-system.ts';

/** A stack with history whose handler fails until `route.error` is cleared. Each applied event adds 1 to its own account. */
export async function anOutage(options: { readonly isOff?: boolean } = {}) {
  const route: { error: Error | undefined; calls: string[]; during: () => Promise<unknown> } = {
    error: new Error('the route is down'),
    calls: [],
    during: async () => {},
  };
  const handle: Handler<unknown> = async ({ id }, work) => {
    route.calls.push(id);
    await route.during();
    if (route.error !== undefined) throw route.error;
    const add = { UpdateExpression: 'ADD effects :one', ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: id }, ...add } });
  };
  const app = {
    provider: hmac({ ...SHOP, uniqueIds: true }),
    on: { paid: handle, timed: { handle, retryFor: hours(1) }, locked: { handle, serialize: () => 'one' } },
  };
  const sources = defineSources({
    app: { ...app, on: { ...app.on, limited: { handle, rateLimit: { perSecond: 0.001 } } }, process: 'queued' },
    inline: app,
    provider: { ...app, on: { paid: handle }, onFailure: 'ask-provider' },
    secret: { ...app, history: false },
  });
  const stack = await createTestSystem({ ...options, sources });
  const { clock, queues, stage } = stack;
  return {
    ...stack,
    route,
    /** Delivers events, each of which fails once. */
    async fail(ids: readonly string[], source = 'app', type = 'paid', more: object = {}): Promise<void> {
      for (const id of ids) {
        clock.advance(1);
        await stack.sendSigned(source, { body: JSON.stringify({ id, type, ...more }) });
        await stack.workAll();
      }
    },
    async row(id: string, source = 'app') {
      const { Item = {} } = await stage.client.send(
        new GetItemCommand({ TableName: TABLES.inbox, Key: { id: { S: `${source}#${id}` } }, ConsistentRead: true }),
      );
      return decodeRow(Item);
    },
    applied: async (): Promise<Record<string, unknown>> =>
      Object.fromEntries((await stage.items('accounts')).map((item) => [item['accountId'], item['effects']])),
    /** Runs the scheduled retries until the queue is empty. */
    async drain(): Promise<void> {
      while (queues.messages(EVENTS).length > 0) {
        clock.advance(
          Math.max(0, Math.min(...queues.messages(EVENTS).map(({ visibleAt }) => visibleAt)) - clock.now()),
        );
        await stack.workAll();
      }
    },
  };
}

/** The application of `check-isolation.ts`. Its rules use every kind of key that a payload can influence. */
import {
  type ConsumedMessage,
  type Consumer,
  defineSources,
  type Handler,
  hmac,
  type OrderRule,
  onceConsumer,
  Permanent,
  publish,
  type WebhookEvent,
  type Work,
} from '../../../lambda/oncehook.ts';
import type { Store } from '../../../packages/local/services/dynamodb/embedded/store.ts';
import type { Entry } from './scripts.ts';

/** The part of `work` that is available before the transaction, in both stores. */
type EarlyWork = Pick<Work, 'step' | 'alsoOnce' | 'objectKey' | 'attempt'>;

/** What a handler or consumer commits: a line in its sender's journal, and messages. */
export interface Effect {
  readonly owner: string;
  readonly line: string;
  readonly messages: readonly (readonly [topic: string, payload: Entry, options: { readonly group: string }])[];
}

/** Where the handlers commit. */
export interface JournalStore {
  handler(prepare: (event: WebhookEvent<Entry>, work: EarlyWork) => Promise<Effect>): Handler<Entry>;
  consumer(prepare: (message: ConsumedMessage<Entry>, work: EarlyWork) => Promise<Effect>): Consumer<Entry>['handle'];
  reset(): Promise<unknown>;
  /** An owner's lines, in the order of their commits. */
  read(owner: string, dynamodb: Store): Promise<unknown>;
}

/** The owner of everything that has no tenant. It is not a valid tenant ID. */
export const NO_TENANT = '(none)';

/** A key that leaves the receiver, such as an idempotency key. No two senders may get the same one. */
export type OuterKey = readonly [owner: string, kind: string, key: string];

export function defineApplication(store: JournalStore, keys: OuterKey[]) {
  async function useKeys(owner: string, work: EarlyWork): Promise<void> {
    await work.step('hashed', async (key) => keys.push([owner, 'step', key]) > 0);
    // Without a tenant, this key is the provider's ID as it is, so it can spell any other.
    if (owner !== NO_TENANT)
      await work.step('named', async (key) => keys.push([owner, 'event-id step', key]) > 0, { key: 'event-id' });
    keys.push([owner, 'object', work.objectKey('file')]);
  }
  const handle = store.handler(async ({ source, tenant: owner = NO_TENANT, id, body }, work) => {
    if (/twin/i.test(body.type)) work.alsoOnce(body.name);
    await useKeys(owner, work);
    if (body.failure === 'permanent') throw new Permanent(`${owner} is invalid`);
    if (body.failure === 'once' && work.attempt === 1) throw new Error(`${owner} is unlucky`);
    const topic = body.version === 4 ? 'published' : 'consumed';
    return { owner, line: `${source} ${id} ${body.version}`, messages: [[topic, body, { group: body.name }]] };
  });
  const consumed = store.consumer(async ({ tenant: owner = NO_TENANT, id, payload, group }, work) => {
    keys.push([owner, 'message', id]);
    if (payload.version > 1) work.alsoOnce(payload.name);
    await useKeys(owner, work);
    if (payload.failure === 'consumer') throw new Permanent(`${owner} cannot be mailed`);
    return { owner, line: `message ${id} ${group}`, messages: [] };
  });
  const order: OrderRule<Entry> = { resource: ({ body }) => body.name, sequence: ({ body }) => body.version };
  const published = publish<Entry>(['bus', 'fifo'], { group: ({ body }) => body.name });
  const on = (scope?: string) => ({
    plain: handle,
    ordered: { order: { ...order, ...(scope && { scope }) }, handle },
    scoped: { order: { ...order, scope: 'orders' }, handle },
    locked: { serialize: order.resource, handle },
    twin: handle,
    orderedTwin: { order: { ...order, scope: 'twins' }, handle },
  });
  const options = { header: 'x-signature', id: '$.id', type: '$.type', redelivers: true } as const;
  const single = (scope?: string) => ({ provider: hmac(options), on: on(scope) });
  const batches = (scope: string) =>
    ({ provider: hmac({ ...options, batch: '$' }), process: 'inline', on: on(scope) }) as const;
  // A source cannot mix ordered SQL handlers with `publish`.
  const relay = (scope: string) =>
    ({
      provider: hmac(options),
      process: 'inline',
      on: { published, orderedPublished: { order: { ...order, scope }, handle: published } },
    }) as const;
  const findTenant = (id: string) => ({ id, secrets: [`secret of ${id}`] });
  return {
    sources: defineSources({
      shop: { ...single(), findTenant },
      'shop-batches': { ...batches('batches'), findTenant },
      'shop-relay': { ...relay('relay'), findTenant },
      own: single('own'),
      'own-batches': batches('own-batches'),
      'own-relay': relay('own-relay'),
    }),
    consumer: onceConsumer({ consumed, published: publish('fifo') }),
  };
}

/** What the events of the histories do. Their ids are the accounts that are credited, so the books say what was applied. */
import { defineSources } from '../../lambda/authoring/define-sources.ts';
import { onceConsumer } from '../../lambda/authoring/once-consumer.ts';
import type { Handler, Work } from '../../lambda/core/handler/handler.ts';
import { hmac, Permanent, RetryLater } from '../../lambda/oncehook.ts';
import { TABLES } from '../support/config.ts';
import { acting } from './actor.ts';

export const SECRET = 'a secret of the schedules';

const add = (work: Pick<Work, 'write'>, account: string, field: string): void =>
  work.write({
    Update: {
      TableName: TABLES.accounts,
      Key: { accountId: account },
      UpdateExpression: 'ADD #field :one',
      ExpressionAttributeNames: { '#field': field },
      ExpressionAttributeValues: { ':one': 1 },
    },
  });

const credit: Handler<never> = async (event, work) => {
  add(work, event.id, 'credits');
  work.emit('receipt', { event: event.id }, { group: 'receipts' });
};

const stumble: Handler<never> = async (event, work) => {
  if (work.attempt === 1) throw new Error('once');
  return credit(event, work);
};

const on = {
  credit,
  /** Fails once. */
  stumble,
  /** Asks for nothing. */
  nothing: (async () => {}) satisfies Handler<never>,
  /** Cannot pass before somebody mends it. */
  broken: (async (event, work) => {
    if (!acting().state.isMended) throw new Permanent('not yet mended');
    return credit(event, work);
  }) satisfies Handler<never>,
  /** Kills its process until somebody mends it. */
  deadly: (async (event, work) => {
    if (!acting().state.isMended) await acting().die();
    return credit(event, work);
  }) satisfies Handler<never>,
  /** Asks for a minute's time when it comes first. */
  early: (async (event, work) => {
    if (acting().clock.now() - Date.parse(event.receivedAt) < 60_000) throw new RetryLater(60, 'too early');
    return credit(event, work);
  }) satisfies Handler<never>,
  /** Calls the outside, and fails once after that. */
  step: (async (event, work) => {
    await work.step('call', async () => 'done');
    return stumble(event, work);
  }) satisfies Handler<never>,
  /** Comes as two events. */
  twin: (async (event, work) => {
    work.alsoOnce('change');
    return credit(event, work);
  }) satisfies Handler<never>,
  /** Sets a value by its version. */
  version: {
    handle: (async (event, work) => {
      add(work, event.id, 'credits');
      work.write({ Put: { TableName: TABLES.accounts, Item: { accountId: 'version', value: event.id } } });
    }) satisfies Handler<never>,
    order: { resource: () => 'one', sequence: (event: { readonly id: string }) => event.id.slice(1) },
  },
};

const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
const batched = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true, batch: '$' });

export const PROVIDERS: Readonly<Record<string, typeof provider>> = {
  shop: provider,
  asking: provider,
  queued: provider,
  list: batched,
  queuedlist: batched,
};

export const sources = defineSources({
  shop: { provider, on },
  asking: { provider, on, onFailure: 'ask-provider' },
  queued: { provider, on, process: 'queued' },
  list: { provider: batched, on, process: 'inline' },
  queuedlist: { provider: batched, on, process: 'queued' },
});

/** Counts the receipts of each event. One of them kills its process until somebody mends it. */
export const consumer = onceConsumer<{ readonly event: string }>(async ({ payload }, work) => {
  if (payload.event === 'deadly' && !acting().state.isMended) await acting().die();
  add(work, payload.event, 'receipts');
});

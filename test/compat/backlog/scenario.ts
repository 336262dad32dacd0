/** The application that the recorder and the tests share. It takes its Oncehook as an argument, so any release can run it. */
import { hours } from '../../../lambda/core/time.ts';
import type * as Api from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import type { Receiver } from '../../support/receiver.ts';

/** The pseudo-source of the application's repair. */
export const REPAIRS = 'repair:tenfold:ledger';

/** Creates the sources. `runs` lists the attempts of `flaky` and `paced`, which fail for the IDs in `failing`. */
export function createApplication(api: Pick<typeof Api, 'defineSources' | 'hmac'>, now: () => number) {
  const runs: { readonly id: string; readonly atMs: number }[] = [];
  const failing = new Set<string>();
  const note: Api.Handler = async ({ id }) => {
    runs.push({ id, atMs: now() });
    if (failing.has(id)) throw new Error('the API is down');
  };
  const credit =
    (amount: number): Api.Handler =>
    async ({ id }, work) => {
      await work.step('quota', async () => 7);
      const add = { UpdateExpression: 'ADD balance :amount', ExpressionAttributeValues: { ':amount': amount } };
      work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: id }, ...add } });
      work.emit('receipt', { amount });
    };
  /** Each handler causes the warning that it is named after. */
  const mistakes: Record<string, Api.Handler> = {
    'error-result': async () => ({ statusCode: 500 }),
    'rejected-work': async (_event, work) => void (await work.query({ TableName: '' }).catch(() => {})),
    'unawaited-read': async (_event, work) =>
      void work.get({ TableName: TABLES.accounts, Key: { accountId: 'a' }, attributes: ['balance'] }),
  };
  const provider = api.hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
  const queued = { provider, on: { paid: note }, process: 'queued', retryFor: hours(20) } as const;
  const sources = api.defineSources({
    ledger: { provider, on: { paid: credit(10), ...mistakes }, repairs: { tenfold: { paid: credit(-9) } } },
    flaky: queued,
    paced: { ...queued, rateLimit: { perSecond: 0.001, key: ({ body }) => Object(body).customer } },
  });
  return { sources, runs, failing };
}

/** Gives the worker each message of `queue` as it becomes visible, until the time `endMs`. */
export async function workUntil({ clock, queues, workAll }: Receiver, queue: string, endMs: number): Promise<void> {
  for (await workAll(); clock.now() < endMs; await workAll()) {
    clock.advance(Math.min(endMs, ...queues.messages(queue).map(({ visibleAt }) => visibleAt)) - clock.now());
  }
}

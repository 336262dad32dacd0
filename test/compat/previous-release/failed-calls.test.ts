/** Work that 0.24.0 left failing or parked meets the rules for a returned failure and a key's age. */
import { describe, expect, it } from 'vitest';
import { hours, type Work } from '../../../lambda/oncehook.ts';
import { REVOKED } from '../../support/failed-calls.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { addTo, type Runtime, twoReleases } from '../../support/releases/two-releases.ts';

const LIMITED = { data: null, error: { statusCode: 429 } };

/** Pays and mails through APIs that ignore idempotency keys. The mail returns or throws `api.result`. */
async function aShop(kind: 'event' | 'message', result: object, { checks = false, retryFor = hours(20) } = {}) {
  const api = { result, calls: [] as string[] };
  async function run(work: Pick<Work, 'step' | 'write'>): Promise<void> {
    await work.step('pay', async () => api.calls.push('pay'));
    const mailed = await work.step('mail', async () => {
      api.calls.push('mail');
      if (api.result instanceof Error) throw api.result;
      return api.result;
    });
    if (checks && 'error' in mailed) throw new Error('the mail failed');
    work.write(addTo('a', 1));
  }
  const stack = await twoReleases({
    sources: ({ defineSources, hmac }: Runtime) =>
      defineSources({
        ledger: {
          provider: hmac(SHOP),
          retryFor,
          on: { paid: async (_event, work) => (kind === 'event' ? run(work) : work.emit('paid', {})) },
        },
      }),
    consumer: ({ onceConsumer }) => onceConsumer(async (_message, work) => run(work), { retryFor }),
  });
  const old = stack.earlier('0.24.0');
  const queue = kind === 'event' ? '' : ' --queue outbox';
  return {
    ...stack,
    api,
    old,
    start: () => old.deliver('ledger', { id: 'e1', type: 'paid' }),
    redrive: (flag = '') => stack.current.run(`dlq redrive --all --yes${queue}${flag}`),
    reasons: async () => (await stack.json(`dlq list${queue}`)).map(({ reason }) => reason),
  };
}

const FLAG = ' --process-unconfirmed';
const MINUTES = hours(0.25);

describe.each(['event', 'message'] as const)('the %s', (kind) => {
  it.each([
    ['is retrying a recorded 429', LIMITED, true, []],
    ['is retrying a recorded 401, which it did not mark', REVOKED, true, []],
    ['has parked for a recorded 429', LIMITED, false, ['permanent']],
  ])('that 0.24.0 %s is parked as unconfirmed, and then mailed once more', async (_state, result, checks, before) => {
    const s = await aShop(kind, result, { checks });
    await s.start();
    await s.old.pass(MINUTES);
    expect(await s.reasons()).toEqual(before);
    s.api.result = { id: 'mail_1' };

    if (before.length > 0) await s.redrive();
    await s.current.pass(hours(1));
    expect([await s.reasons(), s.api.calls]).toEqual([['unconfirmed'], ['pay', 'mail']]);
    await s.redrive(FLAG);
    await s.current.pass(MINUTES);

    expect([await s.reasons(), s.api.calls, await s.balances()]).toEqual([[], ['pay', 'mail', 'mail'], { a: 1 }]);
  });

  it('that 0.24.0 is retrying under a long retryFor is parked once its key is old, and finishes after a check', async () => {
    const s = await aShop(kind, new Error('socket hang up'), { retryFor: hours(48) });
    await s.start();
    await s.old.pass(hours(25));
    const calls = s.api.calls.length;
    s.api.result = { id: 'mail_1' };

    await s.current.pass(hours(2));
    expect([await s.reasons(), s.api.calls.length]).toEqual([['unconfirmed'], calls]);
    await s.redrive(FLAG);
    await s.current.pass(MINUTES);

    expect([s.api.calls.length, await s.balances()]).toEqual([calls + 1, { a: 1 }]);
  });
});

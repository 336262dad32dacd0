import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { type Handler, onceConsumer, RetryLater, type Work } from '../../lambda/oncehook.ts';
import { attempt, attemptMessage } from '../../lambda/testing.ts';

const mailing: Handler<{ readonly to: string }> = async (event, work) => {
  const mail = await work.step('mail', async (key) => ({ id: `mail-${key.slice(0, 4)}` }));
  work.emit('mailed', { to: event.body.to, id: mail.id }, { group: event.body.to });
  return { mail: mail.id };
};

describe('attempt', () => {
  it("returns the handler's writes, steps and messages", async () => {
    const attempted = await attempt(mailing, { body: { to: 'a@example.com' }, id: 'evt_1', source: 'stripe' });

    expect(attempted).toMatchObject({
      outcome: 'committed',
      error: undefined,
      writes: [],
      steps: { mail: { id: expect.any(String) } },
    });
    expect(attempted.messages).toEqual([
      { topic: 'mailed', payload: { to: 'a@example.com', id: attempted.result?.['mail'] }, group: 'a@example.com' },
    ]);
  });

  it('returns the name that was passed to work.alsoOnce', async () => {
    const attempted = await attempt(async (_event, work) => work.alsoOnce('invoice 7'), { body: {} });

    expect(attempted).toMatchObject({ outcome: 'committed', alsoOnce: 'invoice 7' });
  });

  it('does not run a step that an earlier attempt finished', async () => {
    const attempted = await attempt(mailing, { body: { to: 'a' } }, { finishedSteps: { mail: { id: 'from-before' } } });

    expect(attempted.steps).toEqual({});
    expect(attempted.result).toEqual({ mail: 'from-before' });
  });

  it('gives a step the same key for the same event', async () => {
    const sample = { body: { to: 'a' }, id: 'evt_1' };

    expect((await attempt(mailing, sample)).steps).toEqual((await attempt(mailing, sample)).steps);
  });

  it.each([
    ['failed', new Error('boom')],
    ['retry-later', new RetryLater(5, 'not yet')],
  ])('returns the outcome %s with the thrown error', async (outcome, error) => {
    expect(await attempt(() => Promise.reject(error), { body: {} })).toMatchObject({ outcome, error });
  });

  it('serves work.get from the given items', async () => {
    const items = {
      accounts: [
        { id: 'a', balance: 1 },
        { id: 'b', balance: 2, owner: 'x' },
      ],
    };

    const attempted = await attempt(
      (_event, work) => work.get({ TableName: 'accounts', Key: { id: 'b' }, attributes: ['balance'] }),
      { body: {} },
      { items },
    );

    expect([attempted.result, attempted.writes]).toEqual([{ balance: 2 }, []]);
  });

  it('fails permanently for a write that production would reject', async () => {
    const attempted = await attempt(
      async (_event, work) => work.write({ Put: { TableName: 'orders', Item: { when: new Date(0) } } }),
      {
        body: {},
      },
    );

    expect(attempted).toMatchObject({
      outcome: 'permanent',
      error: { message: expect.stringContaining('Item.when') },
      messages: [],
    });
  });

  it('validates the body if the rule has a schema', async () => {
    const schema = v.object({ to: v.string() });

    expect((await attempt({ handle: mailing, schema }, { body: { to: 'a' } })).outcome).toBe('committed');
    expect((await attempt({ handle: mailing, schema }, { body: { to: 1 as never } })).outcome).toBe('permanent');
  });
});

describe('a sample with a tenant', () => {
  const report = async ({ tenant }: { readonly tenant?: string | undefined }, work: Pick<Work, 'step'>) => ({
    tenant,
    key: await work.step('call', async (key) => key, { key: 'event-id' }),
  });

  it("gives the handler the tenant, and the tenant's idempotency keys", async () => {
    const { result } = await attempt(report, { body: {}, id: '1001', tenant: 'acme' });

    expect(result).toEqual({ tenant: 'acme', key: 'acme/1001' });
  });

  it.each([{ tenant: 'acme' }, { id: `shop/acme#${'1'.repeat(256)}#1` }])(
    'gives the consumer the tenant',
    async (sample) => {
      const { result } = await attemptMessage(onceConsumer(report), { payload: {}, ...sample });

      expect(result).toEqual({ tenant: 'acme', key: expect.stringContaining('/acme#') });
    },
  );

  it("gives a consumer an event-id key that a tenant with the source's name cannot imitate", async () => {
    const consumed = await attemptMessage(onceConsumer(report), { payload: {}, id: 'shop/acme#1001#1' });
    const imitated = await attempt(report, { body: {}, id: 'acme#1001#1', tenant: 'shop' });

    expect([consumed.result?.['key'], imitated.result?.['key']]).toEqual(['acme/shop/acme#1001#1', 'shop/acme#1001#1']);
  });

  it('is rejected if the tenant is invalid, or differs from that of the message ID', async () => {
    const message = { payload: {}, id: 'shop#1#1', tenant: 'acme' };

    await expect(attempt(report, { body: {}, tenant: 'a#b' })).rejects.toThrow('tenant must have 1 to 100');
    await expect(attemptMessage(onceConsumer(report), message)).rejects.toThrow('as in shop/acme#1001#1');
  });
});

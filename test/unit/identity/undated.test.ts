import { describe, expect, it } from 'vitest';
import { toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer, mail } from '../../support/history/a-mailer.ts';
import { DATED } from '../../support/history/a-shared-id.ts';
import { applied, count, type Definition, oneSource, type Sent } from '../../support/releases/one-source.ts';

const DONE: Sent = { body: { type: 'bot.done' } };
const withResult: Handler = async (event, work) => {
  await count(event, work);
  return { email: 'ann@example.com' };
};

async function rowOf(define: Definition, sent: (now: string) => Sent) {
  const h = await oneSource((runtime) => ({ ...define(runtime), on: { '*': withResult } }));
  await h.send(h.current, sent(toIso(h.clock.now())));
  const [row] = await h.stage.items('inbox');
  return [row?.['status'], row?.['expiresAt'] !== undefined, row?.['result'] !== undefined];
}

describe('an event with an ID and no time', () => {
  it.each(['inline', 'queued'])('is a duplicate on day 15 with process: %s', async (process) => {
    const h = await oneSource((r) => ({ provider: r.svix(), process }));
    await h.send(h.current, DONE);

    await h.passDays(15);
    await h.send(h.current, DONE);

    expect([await h.result(), h.outcomes.at(-1)]).toEqual([applied(1), 'duplicate']);
  });

  it('is a duplicate on day 15 if it was superseded', async () => {
    const order = { resource: () => 'one', sequence: ({ body }: { body: unknown }) => Object(body).id };
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid: { order, handle: count } } }));
    await h.send(h.current, { body: { id: 2, type: 'paid' } }, { body: { id: 1, type: 'paid' } });

    await h.passDays(15);
    await h.send(h.current, { body: { id: 1, type: 'paid' } });

    expect(h.outcomes).toEqual(['processed', 'superseded', 'duplicate']);
  });

  it("keeps a shared row, so that it is not applied under the first event's ID", async () => {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP) }));
    const [paid, refunded] = [{ body: { id: 1, type: 'paid' } }, { body: { id: 1, type: 'refunded' } }];
    await h.send(h.earlier(), paid);
    await h.send(h.current, refunded);
    await h.run('dlq redrive --all --process-ambiguous --yes').then(h.current.work);

    await h.passDays(15);
    await h.send(h.current, refunded);

    expect(await h.result()).toEqual(applied(2));
  });

  it('still lets its alsoOnce name grow old, so that a late twin is parked', async () => {
    const paid: Handler = async (event, work) => {
      work.alsoOnce('order 7');
      return count(event, work);
    };
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid } }));
    await h.send(h.current, { body: { id: 1, type: 'paid' } });

    await h.passDays(15);
    await h.send(h.current, { body: { id: 1, type: 'paid' } }, { body: { id: 2, type: 'paid' } });

    expect([await h.balances(), h.parked()]).toMatchObject([
      { 1: 1 },
      [{ eventId: '2', parked: { lastError: { name: 'LateTwin' } } }],
    ]);
  });

  it('has a row without an expiry or a result', async () => {
    expect(
      await rowOf(
        (r) => ({ provider: r.svix() }),
        () => DONE,
      ),
    ).toEqual(['processed', false, false]);
  });
});

it.each<[string, Definition, (now: string) => Sent]>([
  ['has a time', (r) => ({ provider: r.svix() }), (timestamp) => ({ body: { type: 'bot.done', timestamp } })],
  ['is identified by its body', (r) => ({ provider: r.hmac({ ...SHOP, id: 'body-hash' }) }), () => DONE],
  [
    'is from GitHub',
    (r) => ({ provider: r.github() }),
    () => ({ body: {}, headers: { 'x-github-event': 'push', 'x-github-delivery': 'g1' } }),
  ],
])('the row of an event that %s expires, and has its result', async (_name, define, sent) => {
  expect(await rowOf(define, sent)).toEqual(['processed', true, true]);
});

describe('an event without a time that shares the ID of one with a time', () => {
  it.each(['failed', 'running'])(
    'is a duplicate on day 15, although the first was %s when it arrived',
    async (state) => {
      const second: Sent = { body: { id: 1, type: 'refunded' } };
      let attempts = 0;
      const paid: Handler = async (event, work) => {
        if (++attempts === 1)
          await (state === 'failed' ? Promise.reject(new Error('down')) : h.send(h.current, second));
        return count(event, work);
      };
      const h = await oneSource((r) => ({ provider: r.hmac(DATED), on: { paid, refunded: count } }));
      await h.send(h.current, { body: { id: 1, type: 'paid', at: toIso(h.clock.now()) } });
      if (state === 'failed') await h.send(h.current, second);
      await h.result();
      await h.run('dlq redrive --all --process-ambiguous --yes');
      expect(await h.result()).toEqual(applied(2));

      await h.passDays(15);
      await h.send(h.current, second);

      expect(await h.result()).toEqual(applied(2));
    },
  );
});

describe('an event without a time whose message the consumer has applied', () => {
  async function onDay(days: number) {
    const m = await aMailer();
    m.deploySources(defineSources({ ledger: { provider: hmac(SHOP), on: { paid: mail('receipt') } } }));
    await m.payAs('ann', 'e1').then(m.consume);
    await m.passDays(days);
    return m;
  }
  const COMMANDS = [
    'events replay ledger e1',
    'events replay --type paid --applied-after 2020-01-01T00:00:00Z --applied-before 2026-12-02T00:00:00Z',
    'inbox clear ledger e1',
  ];

  it.each(COMMANDS.flatMap((command) => [13, 15].map((day) => [command, day] as const)))(
    'sends no second email after %s on day %i',
    async (command, day) => {
      const m = await onDay(day);

      await m.run(`${command} --reason test --yes`);
      await m.payAs('ann', 'e1').then(() => m.pass(2));

      expect([m.api.sent.length, await m.json('events list')]).toMatchObject([1, [{ status: 'processed' }]]);
      expect((await m.run('events show e1')).printed.join()).toContain('2 times');
    },
  );
});

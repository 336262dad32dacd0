import { describe, expect, it } from 'vitest';
import { toIso } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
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

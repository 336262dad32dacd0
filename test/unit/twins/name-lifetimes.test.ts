/** Release 0.23.1 gave an `alsoOnce` name a TTL, and later ones do not. The previous release runs during a deployment. */

import { describe, expect, it } from 'vitest';
import { createInboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { days, hours, toIso } from '../../../lambda/core/time.ts';
import type { Handler, Work } from '../../../lambda/oncehook.ts';
import { attempt } from '../../../lambda/testing.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { DATED } from '../../support/history/a-shared-id.ts';
import { type Application, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';

const NAME = 'also:#paid:1001';

const paid: Handler = async (event, work) => {
  work.alsoOnce('paid:1001');
  await credit(1)(event, work);
};

async function aPaymentBy(release: 'earlier' | 'current', id = 'first') {
  const h = await twoReleases({
    sources: ({ defineSources, hmac }) => defineSources({ ledger: { provider: hmac(SHOP), on: { paid } } }),
  });
  await (release === 'earlier' ? h.earlier() : h.current).deliver('ledger', { id, type: 'paid' });
  return h;
}

it.each([
  [1, 'superseded'],
  [15, 'parked'],
])('the previous release does not apply a twin of a current name on day %i', async (day, status) => {
  const h = await aPaymentBy('current');
  h.clock.advance(days(day));

  await h.previous.deliver('ledger', { id: 'twin', type: 'paid' });

  expect(await h.balances()).toEqual({ first: 1 });
  expect(await h.json('inbox show ledger twin')).toMatchObject([{ status }]);
});

it.each(['earlier', 'current'] as const)(
  'the previous release does not apply a parked late twin of a name that the %s one took',
  async (release) => {
    const h = await aPaymentBy(release);
    h.clock.advance(days(15));
    await h.current.deliver('ledger', { id: 'twin', type: 'paid' });
    expect(await h.json('inbox list')).toMatchObject([{ status: 'parked', lastError: { name: 'LateTwin' } }]);

    await h.previous.deliver('ledger', { id: 'twin', type: 'paid' });

    expect(await h.balances()).toEqual({ first: 1 });
  },
);

it.each([
  ['a UUID', 'b54557e4-bdd9-4b37-8a5f-bf7d70bcd043', 'ledger b54557e4-bdd9-4b37-8a5f-bf7d70bcd043'],
  ['the longest ID', 'x'.repeat(256), `ledger ${'x'.repeat(82)}…`],
])("a late twin's error names an earlier event with %s, and keeps its advice", async (_, id, named) => {
  const h = await aPaymentBy('current', id);
  h.clock.advance(days(15));

  await h.current.deliver('ledger', { id: 'twin', type: 'paid' });

  const [{ lastError }] = await h.json('dlq list');
  expect(lastError.message).toContain(named);
  expect(lastError.message).toMatch(/eploy and redrive$/);
});

it('keeping a name that TTL has just deleted creates no partial row', async () => {
  const h = await aPaymentBy('earlier');
  const inbox = createInboxStore(h.stage.client, TABLES);
  const row = (await inbox.read(NAME)) ?? expect.fail();
  const deleted = { ...row, key: 'also:#deleted' };

  await inbox.keepName(deleted);

  expect(await inbox.read(deleted.key)).toBeUndefined();
});

describe('with a name that three later events give again after the dedup window', () => {
  type Naming = (work: Work, id: string) => void;

  async function afterRenewals(release: 'previous' | 'current' = 'current') {
    const sourcesOf =
      (name: Naming): NonNullable<Application['sources']> =>
      ({ defineSources, hmac }) => {
        const handle: Handler = async (event, work) => {
          name(work, event.id);
          await credit(1)(event, work);
        };
        return defineSources({ ledger: { provider: hmac(DATED), on: { paid: handle } } });
      };
    const h = await twoReleases({ sources: sourcesOf((work) => work.alsoOnce('plan:1')) });
    const send = (on: typeof h.current, id: string) =>
      on.deliver('ledger', { id, type: 'paid', at: toIso(h.clock.now()) });
    await send(h[release], 'first');
    await h.passDays(15);
    for (const id of ['r1', 'r2', 'r3']) await send(h[release], id);
    const parked = async () => (await h.json('dlq list')).map(({ lastError }) => lastError);
    expect(await parked()).toMatchObject(Array(3).fill({ name: 'LateTwin' }));
    return { ...h, send, parked, naming: (name: Naming) => h.on(CURRENT, { sources: sourcesOf(name) }) };
  }

  it('the error names forever and the own ID, and not inbox clear', async () => {
    const [{ message }] = await (await afterRenewals()).parked();

    expect(message).toMatch(/^ledger first .*forever: true.*own ID/);
    expect(message).not.toContain('clear');
  });

  it.each(['previous', 'current'] as const)(
    'none that the %s release parked is skipped after a clear',
    async (release) => {
      const h = await afterRenewals(release);

      await h.run('inbox clear also: plan:1 --reason renewal --yes');
      await h.run('dlq redrive --all --yes').then(h.current.work);
      expect([Object.keys(await h.balances()).length, await h.parked()]).toMatchObject([
        2,
        Array(2).fill({ name: 'LateTwin' }),
      ]);

      const fixed = h.naming((work, id) => work.alsoOnce(`plan:1:${id}`));
      await h.run('dlq redrive --all --yes').then(fixed.work);
      expect([await h.balances(), await h.parked()]).toEqual([{ first: 1, r1: 1, r2: 1, r3: 1 }, []]);
    },
  );

  it('none is skipped after a clear if its redrive fails once', async () => {
    const h = await afterRenewals();
    const failsOnce = new Set(['r2', 'r3']);
    const flaky = h.naming((work, id) => {
      if (failsOnce.delete(id)) throw new Error('503');
      work.alsoOnce('plan:1');
    });

    await h.run('inbox clear also: plan:1 --reason renewal --yes');
    await h.run('dlq redrive --all --yes');
    await flaky.pass(hours(1));

    expect([await h.balances(), await h.parked()]).toMatchObject([
      { first: 1, r1: 1 },
      Array(2).fill({ name: 'LateTwin' }),
    ]);
  });

  it("forever skips them, later twins and the holder's own resend", async () => {
    const h = await afterRenewals();
    const fixed = h.naming((work) => work.alsoOnce('plan:1', undefined, { forever: true }));

    await h.run('dlq redrive --all --yes').then(fixed.work);
    for (const id of ['r4', 'first']) await h.send(fixed, id);

    expect([await h.balances(), await h.parked()]).toEqual([{ first: 1 }, []]);
  });
});

it('no late message is skipped after a clear if its topic is paused during the redrive', async () => {
  const h = await aMailer({ name: 'receipt', hasSteps: true });
  const run = async (command: string) => expect(await h.operate().run(...command.split(' '))).toBe(0);
  const pay = (id: string) => h.payAs('ada', id).then(() => h.pass(1));
  await pay('first');
  h.clock.advance(days(15));
  for (const id of ['r1', 'r2']) await pay(id);
  await run('pause --topic receipt --reason outage');
  await run('inbox clear also:outbox receipt --reason renewal --yes');
  await run('dlq redrive --all --yes');
  await h.pass(1);

  await run('resume --topic receipt');
  await h.pass(10);

  expect(h.api.sent).toHaveLength(2);
  expect(h.messageOutcomes.slice(-2)).toMatchObject([{ kind: 'processed' }, { error: { name: 'LateTwin' } }]);
});

it.each([
  ['a fact that is named forever', (work: Work) => work.alsoOnce('a', { forever: true }), 'third argument'],
  ['a misspelled option', (work: Work) => work.alsoOnce('a', undefined, { forver: true } as never), 'only option'],
])('%s is refused', async (_name, call, advice) => {
  const { outcome, error } = await attempt(async (_event, work) => call(work), { body: {} });

  expect([outcome, String(error)]).toEqual(['permanent', expect.stringContaining(advice)]);
});

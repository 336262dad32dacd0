/** Release 0.23.1 gave an `alsoOnce` name a TTL, and later ones do not. The previous release runs during a deployment. */
import { expect, it } from 'vitest';
import { createInboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { days } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { twoReleases } from '../../support/releases/two-releases.ts';

const NAME = 'also:#paid:1001';

const paid: Handler = async (event, work) => {
  work.alsoOnce('paid:1001');
  await credit(1)(event, work);
};

async function aPaymentBy(release: 'earlier' | 'current') {
  const h = await twoReleases({
    sources: ({ defineSources, hmac }) => defineSources({ ledger: { provider: hmac(SHOP), on: { paid } } }),
  });
  await (release === 'earlier' ? h.earlier() : h.current).deliver('ledger', { id: 'first', type: 'paid' });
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

it('keeping a name that TTL has just deleted creates no partial row', async () => {
  const h = await aPaymentBy('earlier');
  const inbox = createInboxStore(h.stage.client, TABLES);
  const row = (await inbox.read(NAME)) ?? expect.fail();
  const deleted = { ...row, key: 'also:#deleted' };

  await inbox.keepName(deleted);

  expect(await inbox.read(deleted.key)).toBeUndefined();
});

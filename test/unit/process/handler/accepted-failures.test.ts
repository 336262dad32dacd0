/** An operator's decision to repeat a failed step outlasts whatever delays that step. */
import { expect, it } from 'vitest';
import { type Handler, hours, type Work } from '../../../../lambda/oncehook.ts';
import { REVOKED } from '../../../support/failed-calls.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { applied, count, oneSource } from '../../../support/releases/one-source.ts';
import { twoReleases } from '../../../support/releases/two-releases.ts';

const REDRIVE = 'dlq redrive --all --process-unconfirmed --yes';

function aMailApi() {
  const api = { isRevoked: true, sent: 0 };
  const send = (work: Pick<Work, 'step'>) => work.step('mail', async () => (api.isRevoked ? REVOKED : ++api.sent));
  return { api, send };
}

it('one redrive sends every message of a topic with a rate limit', async () => {
  const { api, send } = aMailApi();
  const h = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({ ledger: { provider: hmac(SHOP), on: { paid: async (_event, work) => work.emit('mail', {}) } } }),
    consumer: ({ onceConsumer }) =>
      onceConsumer({
        mail: { rateLimit: { perSecond: 0.9 }, handle: async (_message, work) => void (await send(work)) },
      }),
  });
  for (let id = 0; id < 8; id += 1) await h.current.deliver('ledger', { id, type: 'paid' });
  await h.current.pass(hours(0.25));
  api.isRevoked = false;

  await h.current.run(`${REDRIVE} --queue outbox`);
  await h.current.pass(hours(0.25));

  expect([api.sent, await h.json('dlq list --queue outbox')]).toEqual([8, []]);
});

it('the step is repeated although the first attempt after the redrive fails before it', async () => {
  const { api, send } = aMailApi();
  let attempts = 0;
  const paid: Handler = async (event, work) => {
    if (++attempts === 2) throw new Error('down');
    await send(work);
    return count(event, work);
  };
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid } }));
  await h.send(h.current, { body: { id: 'e1', type: 'paid' } });
  api.isRevoked = false;

  await h.run(REDRIVE);

  expect([await h.result(), api.sent]).toEqual([applied(1), 1]);
});

it('a failure that Promise.allSettled has wrapped as fulfilled is parked', async () => {
  const paid: Handler = async (_event, work) => void (await work.step('mail', () => Promise.allSettled([REVOKED])));
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid } }));

  await h.send(h.current, { body: { id: 'e1', type: 'paid' } });

  expect(await h.result()).toEqual({ applied: 0, parked: ['unconfirmed'] });
});

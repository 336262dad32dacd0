/** An operator's decision to repeat a call outlasts whatever delays that call, but not a park. */
import { describe, expect, it } from 'vitest';
import { toIso } from '../../../../lambda/core/time.ts';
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

describe.each(['returned a failure', 'timed out a day ago'])(
  'a confirmed call that has %s, in a paused topic,',
  (how) => {
    async function aWaitingRedrive() {
      const api = { isDown: true, sent: 0 };
      async function call(_key: string) {
        if (!api.isDown) return ++api.sent;
        if (how === 'returned a failure') return REVOKED;
        throw new Error('timeout');
      }
      const h = await twoReleases({
        sources: ({ defineSources, hmac }) =>
          defineSources({
            ledger: { provider: hmac(SHOP), on: { paid: async (_event, work) => work.emit('mail', {}) } },
          }),
        consumer: ({ onceConsumer }) =>
          onceConsumer({ mail: async (_message, work) => void (await work.step('mail', call)) }),
      });
      async function run(command: string): Promise<void> {
        await h.current.run(command);
        await h.current.pass(hours(0.5));
      }
      await h.current.deliver('ledger', { id: 'e1', type: 'paid' });
      await h.current.pass(hours(25));
      api.isDown = false;
      await (await h.deployment.inbox()).savePause('mail', { by: 'ada', reason: 'outage', at: toIso(h.clock.now()) });
      await run(`${REDRIVE} --queue outbox`);
      expect([api.sent, await h.json('dlq list --queue outbox')]).toEqual([0, []]);
      return { api, run, parked: () => h.json('dlq list --queue outbox') };
    }

    it('is repeated once after the pause', async () => {
      const { api, run, parked } = await aWaitingRedrive();

      await run('resume --topic mail');

      expect([api.sent, await parked()]).toEqual([1, []]);
    });

    it('needs a new confirmation if an operator parks its message meanwhile', async () => {
      const { api, run, parked } = await aWaitingRedrive();
      await run('events park --messages ledger e1 --reason acted --yes');
      await run('resume --topic mail');
      expect(await parked()).toMatchObject([{ reason: 'operator' }]);

      await run('dlq redrive --queue outbox --because operator --yes');
      expect(api.sent).toBe(0);

      await run('dlq redrive --queue outbox --id ledger#e1#1 --process-unconfirmed --yes');
      expect([api.sent, await parked()]).toEqual([1, []]);
    });
  },
);

it('two decisions free an event with more old calls than one park names', async () => {
  const api = { isDown: true, sent: 0 };
  const call = async (_key: string) => (api.isDown ? Promise.reject(new Error('timeout')) : ++api.sent);
  const paid: Handler = async (event, work) => {
    await Promise.all(Array.from({ length: 11 }, (_, n) => work.step(`mail-${n}`, call)));
    return count(event, work);
  };
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { paid } }));
  await h.send(h.current, { body: { id: 'e1', type: 'paid' } });
  await h.current.pass(hours(25));
  api.isDown = false;

  for (let n = 0; n < 2; n += 1) await h.run(REDRIVE).then(() => h.current.pass(hours(1)));

  expect([await h.result(), api.sent]).toEqual([applied(1), 11]);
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

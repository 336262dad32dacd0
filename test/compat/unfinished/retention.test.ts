/** Finishes and erases old parked and discarded work, in the shapes that 0.26.0 added. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer } from '../../support/history/a-buyer.ts';
import { addTo, CURRENT, type Runtime, releaseOn } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('retention');

const PAID = { id: 'e1', type: 'paid', email: ANN };
const MINUTES = hours(0.1);

/** A payment is credited after the step `contact`, and emits a receipt. Every step and error has the address. */
async function aShop() {
  const stack = await anUntaggedMailer();
  const code = { broken: [] as string[], down: [] as string[], calls: [] as string[] };
  const call = (name: string, email: string) => async () => {
    code.calls.push(name);
    return email;
  };
  function check(name: string, email: string, { Permanent }: Runtime): void {
    if (code.broken.includes(name)) throw new Permanent(`${email} is unknown`);
    if (code.down.includes(name)) throw new Error(`503 for ${email}`);
  }
  const sources = (runtime: Runtime) => {
    const paid: Handler<typeof PAID> = async ({ id, body: { email } }, work) => {
      await work.step('contact', call('contact', email));
      check('paid', email, runtime);
      work.write(addTo(id, 1));
      work.emit('receipt', { email });
    };
    const tags = ({ body }: { readonly body: unknown }) => [Object(body).email];
    const ledger = { provider: runtime.hmac(SHOP), on: { paid }, tags };
    const batch = { ...ledger, provider: runtime.hmac({ ...SHOP, batch: '$' }), process: 'queued' } as const;
    return runtime.defineSources({ ledger, batch });
  };
  const consumer = (runtime: Runtime) =>
    runtime.onceConsumer<{ email: string }>(async ({ payload: { email } }, work) => {
      await work.step('render', call('render', email));
      check('receipt', email, runtime);
      code.calls.push('mail');
    });
  stack.deploySources(sources(CURRENT));
  // The CLI of 0.27.0 pauses a topic only if the worker has ONCEHOOK_WORKER_PROTOCOL.
  stack.inspection.workEnvironment = async () => ({
    ONCEHOOK_DEDUP_WINDOW_DAYS: '14',
    ONCEHOOK_WORKER_PROTOCOL: '5',
  });
  const on = (runtime: Runtime) => releaseOn(stack, runtime, { sources, consumer });
  return {
    ...stack,
    code,
    on,
    current: on(CURRENT),
    async wait(days: number): Promise<void> {
      for (let day = 0; day < days; day += 1) await stack.passDays(1);
    },
  };
}

type Shop = Awaited<ReturnType<typeof aShop>>;
type Release = Shop['current'];

const erase = (selection: string): string => `events erase ${selection} --complete --reason request --yes`;
const REDRIVE = 'dlq redrive --queue outbox --all --process-expired --yes';

describe.each(shapes)('in the shape %s', (shape) => {
  const inState = (state: string, write: (shop: Shop, release: Release) => Promise<unknown>) =>
    open([shape, state], aShop, (shop, runtime) => {
      shop.deployWorker(runtime.createWorkFunction);
      return write(shop, shop.on(runtime));
    });

  async function park(shop: Shop, release: Release, name: 'paid' | 'receipt'): Promise<void> {
    shop.code.broken.push(name);
    await release.deliver('ledger', PAID);
    await release.pass(MINUTES);
  }

  describe.each([
    ['a reminder in the timeline `kept`', 20, '#ledger#e1'],
    ['a trimmed record', 40, 'isTrimmed'],
  ])('a parked receipt with %s', (state, days, stored) => {
    async function parked() {
      const h = await inState(state, (shop, old) => park(shop, old, 'receipt').then(() => shop.wait(days)));
      expect(JSON.stringify(await h.items())).toContain(stored);
      await h.wait(15);
      return h;
    }

    it('is mailed once after its redrive, without repeating its step', async () => {
      const h = await parked();

      await h.current.run(REDRIVE);
      await h.current.pass(MINUTES);

      expect([h.code.calls, await h.balances()]).toEqual([['mail'], { e1: 1 }]);
    });

    it('is erased by its tag', async () => {
      const h = await parked();

      expect([(await h.run(erase(`--tag ${ANN}`))).code, await h.placesOf(ANN)]).toEqual([0, []]);
    });
  });

  it('an event that was erased by its ID while its receipt was parked fails an erasure by tag or value', async () => {
    const h = await inState('erased beside a parked message', async (shop, old) => {
      await park(shop, old, 'receipt');
      await old.run('events erase ledger e1 --reason secret --yes');
    });

    expect((await h.run(erase(`--payload-value ${ANN}`))).code).toBe(2);
    expect((await h.run(erase('--tag bob@example.com'))).code).toBe(2);
    expect([(await h.run(erase('ledger e1'))).code, await h.placesOf(ANN)]).toEqual([0, []]);
  });

  describe('a discarded event', () => {
    const discarded = () =>
      inState('discarded event', async (shop, old) => {
        await park(shop, old, 'paid');
        await old.run('dlq discard --id e1 --reason fraud --yes');
        await shop.wait(20);
      });

    it('is applied by the redrive of its resend, without repeating its step', async () => {
      const h = await discarded();
      await h.wait(2);

      await h.current.deliver('ledger', PAID);
      await h.current.run('dlq redrive --id e1 --process-expired --yes');
      await h.current.pass(MINUTES);

      expect([h.code.calls, await h.balances()]).toEqual([['render', 'mail'], { e1: 1 }]);
    });
  });

  it('a discarded receipt is erased by its tag', async () => {
    const h = await inState('discarded message', async (shop, old) => {
      await park(shop, old, 'receipt');
      await old.run('dlq discard --queue outbox --all --reason wrong --yes');
      await shop.wait(40);
    });

    expect([(await h.run(erase(`--tag ${ANN}`))).code, await h.placesOf(ANN)]).toEqual([0, []]);
  });

  it('a failed receipt whose topic is paused shows when it failed, and is mailed after the pause', async () => {
    const h = await inState('paused after a failure', async (shop, old) => {
      shop.code.down.push('receipt');
      await old.deliver('ledger', PAID).then(old.consume);
      await old.run('pause --topic receipt --reason outage');
      await old.pass(hours(1));
    });
    const { lastError } = Object((await h.stage.items(TABLES.inbox)).find(({ source }) => source === 'outbox:'));
    expect(await h.json('inbox list --source outbox:')).toMatchObject([{ lastError: { at: lastError.occurredAt } }]);
    expect(lastError.at).not.toBe(lastError.occurredAt);

    await h.current.run('resume --topic receipt');
    await h.current.pass(hours(1));

    expect(h.code.calls).toEqual(['mail']);
  });

  it('the parked entry of a batch is erased with its body while another event is queued', async () => {
    const h = await inState('parked entry', async (shop, old) => {
      shop.code.broken.push('paid');
      await old.deliver('batch', [{ ...PAID, padding: 'x'.repeat(11_000) }]);
      await old.pass(MINUTES);
    });
    expect(await h.stage.items(TABLES.inbox)).toMatchObject([{ status: 'parked', entryHash: expect.any(String) }]);
    await h.current.deliver('batch', [{ id: 'e2', type: 'paid', email: 'bob@example.com' }]);

    expect([(await h.run(erase(`--tag ${ANN}`))).code, await h.placesOf(ANN)]).toEqual([0, []]);
  });
});

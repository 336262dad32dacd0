/** A delivery with the ID of an unfinished event, but another body, may be a changed retry or another event. */

import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { EVENTS } from '../../support/receiver.ts';
import { applied, oneSource, SECOND_PARKED, type Sent } from '../../support/releases/one-source.ts';
import { addTo, CURRENT, type Runtime } from '../../support/releases/two-releases.ts';

const payment = (n: number, more: object = {}): Sent => ({ body: { id: 'e1', type: 'paid', n, ...more } });
const DISCARD = 'dlq discard --all --reason test --yes';

async function aTill(options: object = {}, stack?: { isOff: boolean }) {
  /** The amount of each charge, by its idempotency key. */
  const charges = new Map<string, number>();
  const api = { crashes: false, isDown: false };
  const handle: Handler<{ n: number }> = async ({ id, body }, work) => {
    const charged = await work.step('charge', async (key) => charges.set(key, charges.get(key) ?? body.n).get(key));
    if (api.isDown) throw new Error('down');
    // The attempt can neither commit nor release its claim, as after a crash.
    if (api.crashes) h.stage.intercept(() => ({ before: new Error('crashed') }));
    work.write(addTo(id, charged ?? 0));
  };
  const define = (preset: object) => (r: Runtime) => ({
    provider: r.hmac({ ...SHOP, ...preset }),
    on: { '*': handle },
    ...options,
  });
  const h = await oneSource(define({}), stack);
  return {
    ...h,
    api,
    charged: () => [...charges.values()],
    /** Leaves the row claimed, with no message in the queue. */
    async crash(sent: Sent, release = h.current): Promise<void> {
      api.crashes = true;
      await release.deliver('shop', sent.body);
      api.crashes = false;
      h.stage.intercept(undefined);
      for (const { id } of h.queues.messages(EVENTS)) h.queues.delete(EVENTS, id);
      h.clock.advance(hours(1));
    },
    setUniqueIds() {
      h.deploySources(CURRENT.defineSources({ shop: define({ uniqueIds: true })(CURRENT) as never }));
      return h.redefine(define({ uniqueIds: true }));
    },
  };
}

describe.each(['previous', 'current'] as const)('after the %s release has crashed with the first event', (release) => {
  it('another body is parked, and each is charged once when the first has returned', async () => {
    const h = await aTill();
    await h.crash(payment(100), h[release]);

    await h.send(h.current, payment(7));
    expect([await h.result(), h.charged()]).toEqual([{ applied: 0, parked: ['ambiguous-id'] }, [100]]);

    await h.send(h.current, payment(100));
    await h.run('dlq redrive --all --process-ambiguous --yes');
    expect([await h.result(), h.charged()]).toEqual([applied(107), [100, 7]]);
  });

  it('a changed retry cannot be discarded until events retry has finished the first', async () => {
    const h = await aTill();
    await h.crash(payment(100), h[release]);
    await h.send(h.current, payment(100, { attempt: 2 }));

    const { code, notes } = await h.run(DISCARD);
    expect([code, notes]).toEqual([1, expect.stringMatching(/events retry shop e1/)]);
    expect((await h.run('events retry shop e1 --yes')).code).toBe(0);
    await h.current.work();

    expect((await h.run(DISCARD)).code).toBe(0);
    expect([await h.result(), h.charged()]).toEqual([applied(100), [100]]);
  });

  it('a changed retry finishes the first event once the source has uniqueIds', async () => {
    const h = await aTill();
    await h.crash(payment(100), h[release]);
    await h.send(h.current, payment(100, { attempt: 2 }), payment(100, { attempt: 3 }));
    const unique = h.setUniqueIds();

    expect((await h.run('dlq redrive --all --yes')).code).toBe(0);

    expect([await h.result(unique), await h.balances(), h.charged()]).toEqual([applied(100), { e1: 100 }, [100]]);
    expect(await h.json('inbox list --status parked')).toEqual([]);
  });
});

it('a retry message that has crashed does not run the handler again', async () => {
  const h = await aTill();
  await h.crash(payment(100));
  await h.run('events retry shop e1 --yes');

  expect(h.queues.receive(EVENTS, 720_000)).toBeDefined();

  expect(await h.result()).toEqual(applied(0));
});

it('without history, a second event can be applied once the crashed first one is cleared, as the refusal says', async () => {
  const h = await aTill({}, { isOff: true });
  await h.crash(payment(100));
  await h.send(h.current, payment(7));
  expect((await h.run(DISCARD)).notes).toContain('inbox clear');

  expect((await h.run('inbox clear shop e1 --reason lost --yes')).code).toBe(0);

  expect((await h.run('dlq redrive --all --process-ambiguous --yes')).code).toBe(0);
  expect(await h.result()).toEqual(applied(7));
});

describe('once the source has uniqueIds', () => {
  it.each([
    ['parked', 'which an operator has parked'],
    ['discarded', 'it was discarded'],
  ])('a retry does not restart a first event that an operator has %s', async (state, skipped) => {
    const h = await aTill();
    h.api.isDown = true;
    await h.send(h.current, payment(100), payment(100, { attempt: 2 }));
    await h.run('events park shop e1 --reason wrong --yes');
    if (state === 'discarded') await h.run('dlq discard --because operator --reason wrong --yes');
    h.api.isDown = false;
    const unique = h.setUniqueIds();

    const { code, printed } = await h.run('dlq redrive --because ambiguous-id --yes');

    expect([code, printed, (await h.result(unique)).applied]).toEqual([2, [expect.stringContaining(skipped)], 0]);
  });

  it.each([0, 21])('a second event that was accepted, and has failed for %i hours, is still applied', async (wait) => {
    const h = await aTill();
    await h.send(h.current, payment(100), payment(7));
    h.api.isDown = true;
    await h.run('dlq redrive --all --process-ambiguous --yes');
    await h.current.pass(hours(wait));
    h.api.isDown = false;
    const unique = h.setUniqueIds();

    for (const flag of ['', ' --process-ambiguous']) await h.run(`dlq redrive --all --yes${flag}`).then(unique.work);

    expect([await h.result(unique), h.charged()]).toEqual([applied(107), [100, 7]]);
  });
});

it('a second event can be discarded together with the parked first one', async () => {
  const h = await aTill();
  h.api.isDown = true;
  await h.send(h.current, payment(100), payment(7));
  await h.current.pass(hours(21));

  expect((await h.run(DISCARD)).code).toBe(0);

  expect(await h.json('dlq list')).toEqual([]);
});

describe.each(['previous', 'current'] as const)('retries that the %s release parked before uniqueIds', (release) => {
  async function withParked(...sent: Sent[]) {
    const h = await aTill();
    await h.send(h[release], payment(100), ...sent);
    return { ...h, unique: h.setUniqueIds() };
  }

  it.each(['', ' --process-ambiguous'])('are duplicates in dlq redrive --all%s', async (flag) => {
    const h = await withParked(...[2, 3, 4].map((attempt) => payment(100, { attempt })));

    expect((await h.run(`dlq redrive --all --yes${flag}`)).code).toBe(0);

    expect([await h.result(h.unique), h.charged()]).toEqual([applied(100), [100]]);
    expect(await h.json('events list --status parked')).toEqual([]);
  });

  it('stay parked unless the operator confirms that another event would be dropped', async () => {
    const h = await withParked(payment(7));

    const { code, notes } = await h.run('dlq redrive --all');

    expect([code, notes]).toEqual([2, expect.stringContaining('is dropped')]);
    expect(await h.result(h.unique)).toEqual({ ...SECOND_PARKED, applied: 100 });
  });

  it('do not include an event of another type', async () => {
    const h = await withParked(payment(7, { type: 'refunded' }));

    expect((await h.run('dlq redrive --all --yes')).code).toBe(2);
    await h.run('dlq redrive --all --process-ambiguous --yes');

    expect(await h.result(h.unique)).toEqual(applied(107));
  });
});

describe.each(['inline', 'queued'])('an event that an operator has parked, with process: %s', (process) => {
  it.each(['previous', 'current'] as const)('stays parked by the %s CLI until it is redriven', async (release) => {
    const h = await aTill({ process });
    h.api.isDown = true;
    await h.send(h[release], payment(100));
    expect(await h[release].run('events park shop e1 --reason wrong --yes')).toBe(0);
    h.api.isDown = false;

    await h.send(h.current, payment(100), payment(100));
    expect(await h.result()).toEqual({ applied: 0, parked: ['operator'] });
    expect([await h.json('dlq list'), await h.json('events list')]).toMatchObject([[{}], [{ status: 'parked' }]]);

    expect((await h.run('dlq redrive --id e1')).code).toBe(0);
    expect(await h.result()).toEqual(applied(100));
  });

  it('keeps its last error in the list after a resend', async () => {
    const h = await aTill({ process });
    h.api.isDown = true;
    await h.send(h.current, payment(100));
    await h.run('events park shop e1 --reason wrong --yes');
    const [{ lastError }] = await h.json('dlq list');

    await h.current.pass(hours(1));
    await h.send(h.current, payment(100));

    expect(lastError).toEqual({ name: expect.any(String), message: expect.any(String) });
    expect(await h.json('dlq list')).toMatchObject([{ reason: 'operator', lastError }]);
  });
});

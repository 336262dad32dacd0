/** Finishes work on which an operator has acted, and whose row has a note of that. */
import { describe, expect, it } from 'vitest';
import { type Handler, hours } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { type Application, addTo, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('operator-notes');
const PAYMENT = { id: 'e1', type: 'paid' };

/** The handler reads an account, records a step, and then fails as `failure` says or credits that account. */
const ledger = (release: string, failure?: 'failed' | 'parked'): Application => ({
  release,
  sources({ defineSources, hmac, Permanent }) {
    const paid: Handler = async (_event, work) => {
      await work.get({ TableName: TABLES.accounts, Key: { accountId: 'all' }, attributes: ['balance'] });
      const amount = await work.step('quote', async () => (release === 'first' ? 5 : 100));
      if (failure !== undefined) throw failure === 'parked' ? new Permanent('refused') : new Error('down');
      work.write(addTo('all', amount));
      work.emit('receipt', { to: 'ada@example.com' });
    };
    return defineSources({ ledger: { provider: hmac(SHOP), on: { paid } } });
  },
});
const aLedger = () => twoReleases(ledger('fixed'));

describe.each(shapes)('in the shape %s', (shape) => {
  it.each([
    ['a waiting redrive', 'parked', 'dlq redrive --all', false],
    ['a waiting retry', 'failed', 'events retry ledger e1 --yes', false],
    ['a retry that failed', 'failed', 'events retry ledger e1 --yes', true],
  ] as const)('an event with %s is applied once, with its recorded step', async (state, failure, command, hasRun) => {
    const h = await open([shape, state], aLedger, async ({ on, clock }, runtime) => {
      const release = on(runtime, ledger('first', failure));
      await release.deliver('ledger', PAYMENT).then(release.work);
      clock.advance(1000);
      expect(await release.run(command)).toBe(0);
      if (hasRun) await release.work();
    });

    await h.current.work();
    const isAppliedAtOnce = 'all' in (await h.balances());
    await h.current.pass(hours(1));

    expect([isAppliedAtOnce, await h.balances(), h.queued(), h.parked()]).toEqual([!hasRun, { all: 5 }, [], []]);
  });

  it('a message whose retry was requested is sent before its backoff ends', async () => {
    const h = await open([shape, 'a requested retry of a message'], aLedger, async ({ on, api }, runtime) => {
      const release = on(runtime, ledger('first'));
      api.fail();
      await release.deliver('ledger', PAYMENT);
      await release.pass(hours(3));
      expect(await release.run('events retry ledger e1 --messages --yes')).toBe(0);
    });

    await h.current.pass(360_000);

    expect(h.api.mailed).toEqual(['ada@example.com']);
  });

  it('a replay by release reports an event that only reused a step of that release', async () => {
    const h = await open([shape, "another release's step"], aLedger, async ({ on }, runtime) => {
      await on(runtime, ledger('first', 'failed')).deliver('ledger', PAYMENT);
      await on(runtime, ledger('second')).pass(hours(1));
    });

    const { code, notes, printed } = await h.run('events replay --source ledger --release first --reason wrong --yes');

    expect([code, [notes, ...printed].join('\n'), h.queued()]).toEqual([2, expect.stringContaining('step result'), []]);
  });
});

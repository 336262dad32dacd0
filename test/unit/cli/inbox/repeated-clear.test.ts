/** A script that is run twice clears nothing twice. */
import { expect, it } from 'vitest';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { aPayer } from '../../../support/history/a-payer.ts';

it('a name that another event has taken is cleared again only for another reason', async () => {
  const applied: string[] = [];
  const p = await aPayer(() => async (event, work) => {
    work.alsoOnce('payout:1');
    await work.step('pay', async () => applied.push(event.id));
  });
  await p.pay('e1');

  for (const [id, reason] of Object.entries({ e2: 'fix', e3: 'fix', e4: 'other', e5: 'fix' })) {
    expect((await p.run(`inbox clear also: payout:1 --reason ${reason} --yes`)).code).toBe(0);
    await p.pay(id);
  }

  expect(applied).toEqual(['e1', 'e2', 'e4']);
});

it.each([
  ['parked', new Permanent('a bug'), /dlq redrive --id \S*ledger#e1/],
  ['failed', new Error('down'), /events retry ledger e1/],
  ['processed', undefined, /another --reason/],
])('a repeat for an event that is now %s is reported as skipped, with the next step', async (status, error, advice) => {
  let runs = 0;
  const p = await aPayer(() => async () => {
    if (++runs > 1 && error !== undefined) throw error;
  });
  await p.pay('e1');
  await p.run('inbox clear ledger e1 --reason fix --yes');
  await p.pay('e1');

  for (const command of ['inbox clear', 'events replay']) {
    expect(await p.json(`${command} ledger e1 --reason fix --yes`)).toMatchObject([
      { kind: 'skipped', source: 'ledger', eventId: 'e1', status, why: expect.stringMatching(advice) },
    ]);
  }
});

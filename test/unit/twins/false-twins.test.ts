import { expect, it } from 'vitest';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';

/** Delivers an event for each invoice to a handler whose name has the type instead of the invoice's ID, until `correctName` is called. */
async function skippedAsTwins(...invoices: readonly string[]) {
  let field = 'type';
  const paid: Handler<Record<string, string>> = async ({ body }, work) => {
    work.alsoOnce(`invoice-paid:${body[field]}`);
    const add = { UpdateExpression: 'ADD effects :one', ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: 'all' }, ...add } });
  };
  const h = await createTestSystem({ sources: defineSources({ billing: { provider: hmac(SHOP), on: { paid } } }) });
  for (const [n, invoice] of invoices.entries()) await h.deliver(`e${n + 1}`, 'paid', { invoice }, 'billing');
  return {
    ...h,
    correctName(): void {
      field = 'invoice';
    },
    async replay(id: string): Promise<string> {
      const { notes } = await h.run(`events replay ${id} --reason corrected --yes`);
      await h.workAll();
      return notes;
    },
    superseded: async () => (await h.json('events list --status superseded')).map(({ eventId }) => eventId).toSorted(),
  };
}

it('a replay applies each false twin once, after the name is corrected', async () => {
  const h = await skippedAsTwins('in_1', 'in_2', 'in_3', 'in_3');
  expect([await h.effects(), await h.superseded()]).toEqual([1, ['e2', 'e3', 'e4']]);
  h.correctName();

  for (const id of ['e2', 'e3', 'e4']) await h.replay(id);

  expect([await h.effects(), await h.superseded()]).toEqual([3, ['e4']]);
});

it('a replay changes nothing while the name is still wrong', async () => {
  const h = await skippedAsTwins('in_1', 'in_2');

  await h.replay('e2');

  expect([await h.effects(), await h.superseded()]).toEqual([1, ['e2']]);
});

it('the preview names the applied event, and warns that its true twin applies again under a new name', async () => {
  const h = await skippedAsTwins('in_1', 'in_1');
  h.correctName();

  const notes = await h.replay('e2');

  expect(notes).toContain('It was skipped as a twin of billing#e1.');
  expect(notes).toContain('a true twin of that event would now apply its change AGAIN');
  expect(await h.effects()).toBe(2);
});

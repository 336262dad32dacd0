/** How the ledger templates treat sessions that they cannot credit. Both have the same handlers. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { imported, paid } from '../../../examples/stripe-credits/test/scenarios.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { copyTemplate, LEDGER_TABLES } from '../../support/payments/template.ts';

async function handle(body: object, corrections: object = {}): Promise<unknown> {
  const file = `${copyTemplate('stripe-credits')}/lambda/handlers.ts`;
  const line = `const corrections = ${JSON.stringify(corrections)};`;
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^const corrections.*/m, line));
  return (await import(file)).onSession({ body });
}

it('parks a pack again if its correction misspells credits', async () => {
  const corrections = { cs_1: { client_reference_id: 'bob', metadata: { credit: '500' } } };

  await expect(handle(paid({ metadata: { credits: 'five hundred' } }), corrections)).rejects.toMatchObject({
    name: 'Permanent',
    message: 'metadata.credits of cs_1 is not a positive whole number.',
  });
});

it.each(['processing', undefined])('parks a pack whose payment_status is %s', async (status) => {
  await expect(handle(paid({ payment_status: status }))).rejects.toMatchObject({
    name: 'Permanent',
    message: 'cs_1 has an unknown payment_status.',
  });
});

it.each([
  ['no metadata.credits', paid({ metadata: { credit_amount: '500' } })],
  ['not in payment mode', paid({ mode: 'subscription', payment_status: 'processing' })],
  ['unpaid', paid({ payment_status: 'unpaid' })],
  ['a connected account', { ...paid(), account: 'acct_1' }],
])('logs only the ID of a skipped session, and the reason "%s"', async (skipped, body) => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());

  expect(await handle(body)).toEqual({ skipped });

  expect(log.mock.calls).toEqual([[`Skipped cs_1: ${skipped}`]]);
});

it.each([
  ['a paid session', {}, 'parked'],
  ['an imported payment', { payment_intent: 'pi_0' }, 'processed'],
  ['an unpaid session', { payment_status: 'unpaid' }, 'processed'],
  ['a subscription', { mode: 'subscription' }, 'processed'],
])('with requiresCredits, %s %j without credits is %s', async (_, changes, outcome) => {
  const folder = `${copyTemplate('stripe-credits')}/lambda`;
  const text = readFileSync(`${folder}/handlers.ts`, 'utf8');
  writeFileSync(`${folder}/handlers.ts`, text.replace('requiresCredits = false', 'requiresCredits = true'));
  const { sources } = await import(`${folder}/webhooks.ts`);
  await using receiver = await testReceiver({ sources, tables: LEDGER_TABLES });
  receiver.seed('payments', { paymentId: 'pi_0', payment: imported });

  expect(await receiver.send('stripe', paid({ metadata: {}, ...changes }))).toMatchObject({ outcome });

  expect(receiver.items('accounts')).toEqual([]);
});

/** Webhooks stay parked after `deliverTo` is removed, together with their DLQ and its alarm. */
import { expect, it } from 'vitest';
import { checkDeadLetters } from '../../../cli/doctor/checks.ts';
import { PARKED_METRICS } from '../../../lambda/contract.ts';
import { review } from '../../../lambda/keep/keep.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';

async function aParkedWebhook() {
  const k = await aKeeper();
  k.queues.put(k.dlqs.deliveries, '{}', { id: 'shop#e1#1', topic: 'receipt', target: 'crm' });
  await k.keep();
  return k;
}

it('doctor reports them', async () => {
  const k = await aParkedWebhook();

  const findings = await checkDeadLetters({ hasDeliveries: false, parked: k.deployment.parked });

  expect(findings.at(-1)).toMatchObject({ verdict: 'warn', detail: expect.stringContaining('--queue deliveries') });
});

it('the keeper counts them as outbox messages, but only without `deliverTo`', async () => {
  const k = await aParkedWebhook();
  const measured: unknown[] = [];
  const log = { write() {}, measure: (values: readonly unknown[]) => void measured.push(...values) };
  const store = await k.deployment.parked();

  await review({ store, bodiesBucket: '', readRows: k.services.inbox.readMany, clock: k.clock, log }, ['outbox']);

  expect(measured).toEqual([{ name: PARKED_METRICS.outbox, value: 1 }]);
  expect(await k.review()).toMatchObject({ [PARKED_METRICS.outbox]: 0, [PARKED_METRICS.deliveries]: 1 });
});

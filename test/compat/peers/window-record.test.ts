/** Runs release 0.6.0, which has no window record, before and after the current sweep has written one. */

import { createHmac } from 'node:crypto';
import { expect, it } from 'vitest';
import { recordWindow } from '../../../lambda/adapters/dynamodb/window-record.ts';
import { WINDOWS_KEY } from '../../../lambda/contract.ts';
import { days, type EpochMs, plus, toIso } from '../../../lambda/core/time.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { T0 } from '../../support/manual-clock.ts';
import { EVENTS } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';

const older = loadRuntime('0.6.0');
const current = { createReceiveFunction, defineSources, hmac };
const SECRET = 'whsec_test-secret-1';

async function anInbox() {
  const h = await createTestSystem();
  const applied: string[] = [];
  const paid: Handler = async ({ id }) => void applied.push(id);
  const partsFor = (release: typeof older) => ({
    ...partsOf(h),
    sqs: h.queues.client,
    secretsManager: { send: async () => ({ SecretString: JSON.stringify({ shop: [SECRET] }) }) },
    sources: release.defineSources(
      Object.fromEntries(
        ['shop', 'queued'].map((name) => [
          name,
          { provider: release.hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } }), on: { paid } },
        ]),
      ),
    ),
  });
  return {
    ...h,
    applied,
    paid,
    partsFor,
    sweep: (window: number) => recordWindow(h.stage.client, TABLES.inbox, window, h.clock.now()),
    async receive(release: typeof older, dedupWindowDays: number, id: string, at: EpochMs = T0): Promise<void> {
      const body = JSON.stringify({ id, type: 'paid', at: toIso(at) });
      const headers = { 'x-signature': `sha256=${createHmac('sha256', SECRET).update(body).digest('hex')}` };
      const receive = release.createReceiveFunction({ ...CONFIG, dedupWindowDays }, partsFor(release));
      expect(await receive(toApiEvent('shop', { body, headers }), invocationOf(h))).toMatchObject({ statusCode: 200 });
    },
  };
}

it('the previous functions apply events and messages once, and leave the record unchanged', async () => {
  const h = await anInbox();
  await h.sweep(14);
  const [record] = await h.stage.items('inbox');
  const parts = { ...h.partsFor(older), consumer: older.onceConsumer(h.paid) };
  const next = (url: string) => ({ Records: [h.queues.receive(url, 60_000)] });

  for (const _ of ['first', 'duplicate']) {
    await h.receive(older, 14, 'e1');
    await h.deliver('e2', 'paid', {}, 'queued');
    await older.createWorkFunction(CONFIG, parts)(next(EVENTS), invocationOf(h));
    h.queues.put(CONFIG.outboxQueueUrl, '{}', { id: 'shop#e1#1', topic: 'receipt', createdAt: toIso(T0) });
    await older.createConsumeFunction(CONFIG, parts)(next(CONFIG.outboxQueueUrl), invocationOf(h));
  }

  expect(h.applied).toEqual(['e1', 'e2', 'shop#e1#1']);
  expect(await h.stage.items('inbox')).toContainEqual({ ...record, id: WINDOWS_KEY });
});

it.each([
  'inbox list',
  'inbox list --all --yes',
  'inbox list --all --yes --json',
  'events list',
  'events list --status parked',
  'events show shop e1',
])('`%s` of both releases prints the same with the record as without it', async (line) => {
  const h = await anInbox();
  await h.deliver('e1', 'broken');
  const inbox = async () => older.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
  async function runBoth() {
    const { context, printed, noted } = h.operate();
    const openDeployment = async () => ({ ...h.deployment, inbox });
    const code = await older.run(`${line} --stack Test`.split(' '), { ...context, openDeployment });
    // The estimate of a scan's cost is DynamoDB's own count of all items.
    return [{ code, printed, notes: noted.join('\n') }, await h.run(line)].map((result) => ({
      ...result,
      notes: result.notes.replace(/^A scan reads .*$/m, ''),
    }));
  }
  const without = await runBoth();

  await h.sweep(14);

  expect(await runBoth()).toEqual(without);
  for (const { code, printed } of without) expect([code, printed.join()]).toEqual([0, expect.stringContaining('e1')]);
});

it.each(['an upgrade', 'a rollback'])('a raise after %s parks an event that release 0.6.0 applied', async (kind) => {
  const h = await anInbox();
  if (kind === 'a rollback') await h.sweep(35);
  await h.receive(older, 14, 'e1');
  await h.passDays(2);
  await h.sweep(35);
  await h.passDays(18);

  await h.receive(current, 35, 'e1');

  expect([h.applied, h.parked()]).toMatchObject([['e1'], [{ parked: { reason: 'expired' } }]]);
});

it('an upgrade with an unchanged window applies an old event that was missed', async () => {
  const h = await anInbox();
  await h.receive(older, 35, 'e1');
  await h.passDays(2);
  await h.sweep(35);

  await h.receive(current, 35, 'missed', plus(T0, -days(30)));

  expect(h.applied).toEqual(['e1', 'missed']);
});

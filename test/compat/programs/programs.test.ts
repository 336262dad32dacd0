/**
 * Release 7e2a0ef applied every event in these tests. The current code must apply each one too, or park it if release
 * 0daabcc changed its meaning.
 */
import { expect, it } from 'vitest';
import { createReceiver } from '../../support/receiver.ts';
import { sources } from './webhooks.ts';

async function start() {
  const secrets = Object.fromEntries([...sources.keys()].map((name) => [name, ['a'.repeat(32)]]));
  const receiver = await createReceiver(sources, secrets);
  return {
    ...receiver,
    async deliver(source: string, body: object | string) {
      await receiver.sendSigned(source, { body: typeof body === 'string' ? body : JSON.stringify(body) });
      await receiver.workAll();
    },
    kept: async () => (await receiver.stage.items('outbox')).length + receiver.parked().length,
  };
}

it('does not treat equal entries of different batches as duplicates', async () => {
  const { deliver, kept } = await start();

  for (const batchId of [1, 2, 3]) await deliver('usage', { batchId, events: [{ type: 'used', units: 1 }] });

  expect(await kept()).toBe(3);
});

it.each([
  'Body=hi&ConversationSid=CH1&EventType=onMessageAdded&MessageSid=IM1',
  'CallSid=CA1&RecordingSid=RE1&RecordingStatus=completed',
])('applies or parks the Twilio request %s instead of ignoring it', async (form) => {
  const { deliver, kept } = await start();

  await deliver('sms', form);

  expect(await kept()).toBe(1);
});

it('still ignores a Twilio status without a handler', async () => {
  const { deliver, finalOutcomes } = await start();

  await deliver('sms', 'MessageSid=SM1&MessageStatus=delivered');

  expect(finalOutcomes()).toMatchObject([{ kind: 'ignored' }]);
});

it('applies the orders of two unrelated shops that use the same order numbers', async () => {
  const { deliver, clock, workAll, finalOutcomes } = await start();

  for (const id of ['eu 1001 7', 'us 1001 1', 'us 1001 2', 'eu 1002 1', 'us 1002 1']) {
    const [source = '', order, version] = id.split(' ');
    await deliver(source, { id, type: 'updated', order, version: Number(version) });
  }
  clock.advance(16 * 60_000);
  await workAll();

  expect(finalOutcomes().flatMap(({ kind }) => (kind === 'retry-later' ? [] : kind))).toEqual(
    Array(5).fill('processed'),
  );
});

it('commits 97 writes with order and alsoOnce', async () => {
  const { deliver, stage } = await start();

  await deliver('eu', { id: 'e1', type: 'updated', order: '1001', version: 1, lines: 97 });

  expect(await stage.items('accounts')).toHaveLength(97);
});

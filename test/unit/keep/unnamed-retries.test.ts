/** A dead letter from SQS or from 0.23.1 does not say that its source has unique IDs, so each retry is a separate item. */
import { expect, it } from 'vitest';
import { decodeEnvelope, encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { forDeadLetter } from '../../../lambda/core/queue/wait-state.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { aSharedId, broken } from '../../support/history/a-shared-id.ts';
import { isHistoryCall, noise } from '../../support/history/test-system.ts';
import type { Call } from '../../support/memory-dynamodb/interception.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';

type Keeper = Awaited<ReturnType<typeof aKeeper>>;

async function movedBySqs(k: Keeper, more: object = {}, types = ['paid', 'paid', 'paid']): Promise<void> {
  for (const [n, type] of types.entries()) await k.deliver('e1', type, { n, ...more }, 'queued');
  k.queues.receiveBatch(EVENTS, 0, { maxReceives: 0, dlq: DEAD_LETTERS });
}

async function parkedWithoutName(k: Keeper): Promise<void> {
  for (const n of [1, 2, 3]) await k.deliver('e1', 'broken', { n });
  for (const { id, body } of k.queues.messages(DEAD_LETTERS)) {
    k.queues.delete(DEAD_LETTERS, id);
    k.queues.put(
      DEAD_LETTERS,
      encodeEnvelope({ ...decodeEnvelope(body), wait: forDeadLetter({ reason: 'permanent', lastError: undefined }) }),
    );
  }
  k.deploy('broken');
}

/** @returns The exit code, how often the event has been applied, and how many items are left. */
async function redrive(k: Keeper, selection = '--all'): Promise<readonly unknown[]> {
  const { code } = await k.run(`dlq redrive ${selection}`);
  await k.pass(1);
  return [code, await k.effects(), (await k.review())['ParkedEvents']];
}

it.each([
  ['SQS has moved', movedBySqs],
  ['0.23.1 has parked', parkedWithoutName],
])('one redrive clears three retries that %s, and applies the event once', async (_who, park) => {
  const k = await aKeeper({ uniqueIds: true });
  await park(k);

  expect(await redrive(k)).toEqual([0, 1, 0]);
});

it('a redrive clears them after a resend has applied the event', async () => {
  const k = await aKeeper({ uniqueIds: true });
  await parkedWithoutName(k);
  await k.deliver('e1', 'broken', { n: 4 });

  expect(await redrive(k)).toEqual([0, 1, 0]);
});

it('the other payloads stay if the source can give two events one ID', async () => {
  const k = await aKeeper({ uniqueIds: false });
  await movedBySqs(k);

  expect(await redrive(k)).toEqual([2, 1, 2]);
});

it('an event stays if only a removed `id` function gave it the ID of the one that is sent', async () => {
  const k = await aSharedId();
  const provider = hmac({ ...SHOP, uniqueIds: true });
  k.deploySources(defineSources({ shop: { provider, id: () => 'inv', on: { paid: broken } } }));
  for (const n of [1, 2]) await k.deliver(`e${n}`, 'paid', { n });
  k.deploySources(defineSources({ shop: { provider, on: { paid: k.ok } } }));

  const { code } = await k.redrive();

  expect([code, k.seen.length, (await k.parked()).length]).toEqual([2, 1, 1]);
});

it.each([true, false])(
  'an event stays if a removed `id` option gave its ID to the applied payload (readable: %s)',
  async (isReadable) => {
    const k = await aSharedId();
    const provider = hmac({ ...SHOP, uniqueIds: true });
    k.deploySources(defineSources({ shop: { provider, id: () => 'e1', on: { paid: broken } } }));
    for (const n of [2, 1]) await k.deliver(`e${n}`, 'paid', { n });
    k.deploySources(defineSources({ shop: { provider, on: { paid: k.ok } } }));
    await k.redrive();
    const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
    const readsPayload = (call: Call) =>
      isHistoryCall(call) && call.name === 'GetItemCommand' && !('ProjectionExpression' in call.input);
    k.stage.intercept((call) => (!isReadable && readsPayload(call) ? { before: denied } : undefined));

    const { code } = await k.redrive();

    expect([code, k.seen, (await k.parked()).length]).toEqual([2, [2], 1]);
  },
);

it('a payload of another type stays', async () => {
  const k = await aKeeper({ uniqueIds: true });
  await movedBySqs(k, {}, ['paid', 'broken']);

  expect(await redrive(k)).toEqual([2, 1, 1]);
});

it('a retry stays if the one that was sent has lost its body', async () => {
  const k = await aKeeper({ isOff: true, uniqueIds: true });
  await movedBySqs(k, { text: noise(1_500_000) }, ['paid']);
  k.stored.clear();
  await movedBySqs(k, {}, ['paid']);

  await k.run('dlq redrive --all');

  expect(await k.json('dlq list')).toHaveLength(1);
});

it('a later retry stays if a discard may cover the one that was sent', async () => {
  const k = await aKeeper({ isOff: true, uniqueIds: true });
  await k.deliver('e1', 'broken', { n: 0 }, 'queued').then(() => k.workAll());
  const discarded = k.queues.messages(DEAD_LETTERS)[0]?.body ?? expect.fail();
  await k.run('dlq discard --all --reason unwanted --yes');
  k.queues.put(DEAD_LETTERS, discarded);
  await movedBySqs(k, {}, ['broken']);
  k.deploy('broken');
  k.stage.intercept(() => ({ before: new Error('unavailable') }));
  await k.run('dlq redrive --all');
  k.stage.intercept(() => undefined);
  await k.pass(1);

  expect(await redrive(k)).toEqual([2, 0, 1]);
  expect(await redrive(k, '--id e1 --yes')).toEqual([0, 1, 0]);
});

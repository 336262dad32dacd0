/** An operator's updates of paths inside a map. DynamoDB rejects those if the map is missing, and a redrive hides that. */
import { describe, expect, it } from 'vitest';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { messageStatusOf } from '../../../cli/records/messages.ts';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { plus, toIso } from '../../../lambda/core/time.ts';
import { TABLES } from '../../support/config.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { aMessage, error, FAILED_ONCE, heldBy, makeInbox, wanted } from './an-inbox.ts';

describe.each(dynamoStages)("an operator's writes: %s", (_name, makeStage) => {
  async function make() {
    const { stage, store } = await makeInbox(makeStage);
    return { stage, store, inbox: createOperatorInbox({ client: stage.client, table: TABLES.inbox, isLocal: true }) };
  }

  it('lets one redrive force a dead letter, until its lease ends or a later one is parked', async () => {
    const { stage, store, inbox } = await make();
    const mayForce = (messageId: string, sentAfter: number, nowAfter = 0) =>
      inbox.mayForce(anEvent().key, { messageId, sentAt: plus(T0, sentAfter) }, plus(T0, nowAfter));
    expect([await mayForce('first', 0), await stage.items('inbox')]).toEqual([true, []]);
    await store.putClaim(wanted('token-1'));
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);

    expect([await mayForce('first', 0), await mayForce('first', 0, 299_999)]).toEqual([true, false]);
    expect([await mayForce('older', -1), await mayForce('later', 0)]).toEqual([false, true]);
    expect(await mayForce('later', 0, 300_000)).toBe(true);
  });

  it('lets only its holder release a force, and keeps older dead letters excluded', async () => {
    const { store, inbox } = await make();
    const { key } = anEvent();
    const mayForce = (messageId: string, sentAfter: number) =>
      inbox.mayForce(key, { messageId, sentAt: plus(T0, sentAfter) }, T0, messageId);
    await store.putClaim(wanted('token-1'));
    await mayForce('first', 0);
    await mayForce('later', 1);

    expect([await inbox.releaseForce(key, 'first'), await inbox.releaseForce(key, 'later')]).toEqual([false, true]);
    expect([await mayForce('first', 0), await mayForce('later', 1)]).toEqual([false, true]);
  });

  it('lets no other payload follow a redrive, until its lease ends or the row is parked again', async () => {
    const { store, inbox } = await make();
    const isNoted = async (hash: string, after = 0, claimToken = 'token-1') =>
      (await inbox.noteRedrive({ key: anEvent().key, claimToken }, hash, plus(T0, after))) === undefined;
    await store.putClaim(wanted('token-1'));
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);

    expect([await isNoted('a'), await isNoted('a'), await isNoted('b', 299_999)]).toEqual([true, true, false]);
    expect([await isNoted('b', 300_000, 'older'), await isNoted('a', 300_000)]).toEqual([true, true]);
  });

  it('marks open calls as unconfirmed only on the row as it was read', async () => {
    const { store, inbox } = await make();
    const read = async () => (await inbox.read(anEvent().key))?.row ?? expect.fail();
    await store.putClaim(wanted('token-1'));
    const claimed = await read();
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);
    const parked = await read();

    const note = { error, steps: ['pay'] };

    for (const stale of [claimed, { ...parked, claimToken: 'older' }])
      expect(await inbox.noteUnconfirmed(stale, note)).toBe(false);
    expect([await inbox.noteUnconfirmed(parked, note), (await read()).unconfirmed]).toMatchObject([true, note]);
  });

  it('restores a cleared row that has no lastError when its hold ends', async () => {
    const { inbox } = await make();
    const key = consumerKey(aMessage.id);
    const action = { at: T0, by: 'ada', reason: 'wrong' };
    const message = { ...aMessage, createdAt: T0 };
    await inbox.messages.hold(message, action, 'forever');
    await inbox.messages.discard(key, action);
    const seen = await inbox.read(key);
    if (seen !== undefined)
      await inbox.clear(seen, { at: toIso(T0), by: 'ada', reason: 'mistake', was: 'parked', processedAt: undefined });
    await inbox.messages.hold(message, action, 'forever');

    expect(await inbox.messages.release(key, T0)).toEqual({ isChanged: true, found: 'held' });
    expect(messageStatusOf(await inbox.read(key))).toBe('cleared');
  });
});

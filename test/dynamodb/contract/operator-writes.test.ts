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

  it('notes the latest spare dead letter, but only on a row that has the note of a redrive', async () => {
    const { stage, store, inbox } = await make();
    const { key } = anEvent();
    const seen = { key, claimToken: 'token-1' };

    expect([await inbox.noteRedrive(seen, 'hash'), await inbox.noteSpare(key, T0)]).toEqual([false, false]);
    expect(await stage.items('inbox')).toEqual([]);

    await store.putClaim(wanted('token-1'));
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);
    expect(await inbox.noteSpare(key, T0)).toBe(false);

    await inbox.noteRedrive(seen, 'hash');
    expect([await inbox.noteSpare(key, plus(T0, 1)), await inbox.noteSpare(key, T0)]).toEqual([true, false]);
    expect((await inbox.read(key))?.row.lastRedrive).toEqual({ hash: 'hash', sparesUpTo: T0 + 1, isCurrent: true });
  });

  it('marks open calls as unconfirmed only on the row as it was read', async () => {
    const { store, inbox } = await make();
    const read = async () => (await inbox.read(anEvent().key))?.row ?? expect.fail();
    await store.putClaim(wanted('token-1'));
    const claimed = await read();
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);
    const parked = await read();

    for (const stale of [claimed, { ...parked, claimToken: 'older' }])
      expect(await inbox.noteUnconfirmed(stale, error)).toBe(false);
    expect([await inbox.noteUnconfirmed(parked, error), (await read()).unconfirmed?.name]).toEqual([true, error.name]);
  });

  it('keeps a spare dead letter that another redrive noted after this one read the row', async () => {
    const { store, inbox } = await make();
    const seen = { key: anEvent().key, claimToken: 'token-1' };
    await store.putClaim(wanted('token-1'));
    await store.park(heldBy('token-1'), T0, error, FAILED_ONCE);
    await inbox.noteRedrive({ ...seen, claimToken: 'older' }, 'first');
    await inbox.noteSpare(seen.key, T0);

    await inbox.noteRedrive(seen, 'second');

    expect((await inbox.read(seen.key))?.row.lastRedrive).toEqual({ hash: 'second', sparesUpTo: T0, isCurrent: true });
  });

  it.each(['discarded', 'cleared'])('restores a %s row that has no lastError when its hold ends', async (status) => {
    const { inbox } = await make();
    const key = consumerKey(aMessage.id);
    const action = { at: T0, by: 'ada', reason: 'wrong' };
    const message = { ...aMessage, createdAt: T0, emittedAt: plus(T0, 1) };
    await inbox.messages.hold(message, action, 'forever');
    await inbox.messages.discard(key, action);
    const seen = await inbox.read(key);
    if (status === 'cleared' && seen !== undefined)
      await inbox.clear(seen, { at: toIso(T0), by: 'ada', reason: 'mistake', was: 'parked', processedAt: undefined });
    await inbox.messages.hold(message, action, 'forever');

    expect(await inbox.messages.release(key, T0)).toEqual({ isChanged: true, found: 'held' });
    expect(messageStatusOf(await inbox.read(key))).toBe(status);
  });
});

import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { createInboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { systemChance } from '../../../lambda/adapters/system.ts';
import { bodyEventId, sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { days, epochMs, hours, plus } from '../../../lambda/core/time.ts';
import { ignoredRecord } from '../../../lambda/extensions/history/ignored-record.ts';
import { applyChange } from '../../../lambda/extensions/history/records/history-change.ts';
import { newRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import { defineSources, hmac, type Source } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { anEvent } from '../../support/events.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem, HISTORY_QUEUE } from '../../support/history/test-system.ts';

/** The first release used `null` as this event's ID. Its current ID is the hash of its body. */
const body = JSON.stringify({ id: 'null', type: 'new', customer: 'cus_7' });
const ID = bodyEventId(sha256Hex(body), undefined);

/** Creates a row under the earlier ID, in the state that the handler of `type` leaves. */
async function withEarlierRow(type: 'paid' | 'broken', rowBody = body) {
  const h = await createTestSystem();
  await h.deliver('template', type, {}, 'private');
  const [template] = await h.items(TABLES.inbox);
  const identity = { id: { S: 'shop#null' }, source: { S: 'shop' }, eventId: { S: 'null' } };
  const Item = { ...template, ...identity, bodyHash: { S: sha256Hex(rowBody) } };
  await h.stage.client.send(new PutItemCommand({ TableName: TABLES.inbox, Item }));
  return h;
}

it.each([
  ['skips an event applied under its earlier ID', body, false, 0],
  ['skips such an event when its history write was queued', body, true, 0],
  ['queues an event whose earlier ID belonged to another event', 'other', false, 1],
])('events backfill %s', async (_title, rowBody, isDown, queued) => {
  const h = await withEarlierRow('paid', rowBody);
  await h.passDays(13);
  h.setOutage(isDown);
  await h.sendSigned('shop', { body });
  h.setOutage(false);
  await h.workAll(HISTORY_QUEUE);
  await h.passDays(2);
  h.deploy('new');

  await h.run('events backfill --yes');

  expect(h.queued()).toHaveLength(queued);
});

it('an ambiguous event can be backfilled only until an hour before the row under its earlier ID expires', async () => {
  const h = await withEarlierRow('paid', 'other');
  const rowExpiresAt = h.clock.now() + days(14);
  await h.passDays(13);
  const at = h.clock.now();
  const earlierIds = [{ eventId: 'null', idRule: 1, onOtherBody: 'ambiguous' } as const];
  const event = anEvent({ source: 'shop', receivedAt: at, idRule: 3, earlierIds });
  const inbox = createInboxStore(h.stage.client, TABLES);

  const record = await ignoredRecord({ inbox, clock: h.clock, chance: systemChance }, newRecord(event.key, event, 30), {
    envelope: toEnvelope(event),
    state: 'ignored',
    at,
    tags: [],
    ignoredHash: event.bodyHash,
    backfillUntil: plus(at, days(14)),
  });

  expect(record).toMatchObject({ state: 'ignored', backfillUntil: rowExpiresAt - hours(1) });
});

describe('an event whose row under an earlier ID has expired', () => {
  const REPLAY = `events replay shop ${ID} --reason fixed --yes`;
  const SHOW = `events show shop ${ID}`;

  async function afterExpiry() {
    const h = await withEarlierRow('broken');
    h.deploy('new');
    await h.sendSigned('shop', { body });
    expect(await h.services.history?.read(`shop#${ID}`)).toMatchObject({ rowKey: 'shop#null' });
    await h.passDays(20);
    return h;
  }

  it('can be replayed repeatedly', async () => {
    const h = await afterExpiry();

    expect([(await h.run(REPLAY)).code, await h.json(SHOW)]).toMatchObject([0, [{ status: 'queued' }]]);
    expect((await h.run(REPLAY)).code).toBe(0);
    await h.workAll();
    expect(await h.json(SHOW)).toMatchObject([{ status: 'processed', actions: [{ reason: 'fixed' }] }]);
    await h.run(`${REPLAY} --reason again`);
    await h.workAll();

    expect(await h.effects()).toBe(3);
  });

  it('shows its new row after the provider resends it', async () => {
    const h = await afterExpiry();
    h.deployFailing('new');

    await h.sendSigned('shop', { body });

    expect(await h.json(SHOW)).toMatchObject([{ status: 'failed', attempts: 1 }]);
  });

  it('stays linked to its new row if the history write for the earlier claim arrives again', () => {
    const event = anEvent();
    const claim = { envelope: toEnvelope(event), state: 'accepted', tags: [], claimedHash: event.bodyHash } as const;
    const earlier = { ...claim, at: epochMs(1), rowKey: 'shop#null' };
    const changes = [earlier, { ...claim, at: epochMs(2) }, earlier];

    expect(changes.reduce(applyChange, newRecord(event.key, event, 30)).rowKey).toBeUndefined();
  });
});

it('a repair of an event that was applied under its earlier ID has that ID, and is erased with the event', async () => {
  const h = await withEarlierRow('broken');
  const seen: string[] = [];
  const on = { new: async ({ id }: { readonly id: string }) => void seen.push(id) };
  const deployed = (await h.deployment.sources()) as Map<string, Source>;
  for (const [name, source] of defineSources({ shop: { provider: hmac(SHOP), on, repairs: { fix: on } } }))
    deployed.set(name, source);
  h.setRelease('bad');
  await h.sendSigned('shop', { body });

  for (let run = 0; run < 2; run += 1) {
    await h.run('events repair fix --release bad --yes');
    await h.workAll();
  }
  const { printed } = await h.run(`events erase ${ID} --reason request --yes`);

  expect(seen).toEqual(['null', 'null']);
  expect(printed).toEqual(['repair:fix:shop null  erased', `shop ${ID}  erased`]);
});

it('a complete erasure discards an event whose row has an earlier ID', async () => {
  const h = await withEarlierRow('broken');
  h.deployFailing('new');
  await h.sendSigned('shop', { body });

  const { code } = await h.run('events erase --source shop --tag cus_7 --complete --reason request --yes');
  h.deploy('new');
  h.clock.advance(hours(1));
  await h.workAll();

  expect([code, await h.effects(), h.queued()]).toEqual([0, 0, []]);
});

it('lists a failed event whose row has an earlier ID', async () => {
  const h = await withEarlierRow('broken');
  h.deployFailing('new');
  await h.sendSigned('shop', { body });

  expect(await h.json('events list --status failed')).toMatchObject([{ eventId: ID }]);
  h.deployment.sources = async () => new Map();
  expect(await h.json('events list --status failed'), 'without its source').toMatchObject([{ eventId: ID }]);
});

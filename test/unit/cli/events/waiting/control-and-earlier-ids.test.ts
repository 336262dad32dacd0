/** `events retry` and `events park` on events that have more than one ID. */
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../../../lambda/core/inbox/inbox-key.ts';
import { hours } from '../../../../../lambda/core/time.ts';
import { defineSources, hmac } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

describe('a batch entry without an ID', () => {
  async function aBatchSource() {
    const handler = { isDown: false, applied: 0 };
    const used = async () => {
      if (handler.isDown) throw new Error('the ledger is closed');
      handler.applied += 1;
    };
    const provider = hmac({ ...SHOP, id: 'body-hash', batch: '$.events' });
    const h = await createTestSystem({
      sources: defineSources({ usage: { provider, process: 'queued', on: { used } } }),
    });
    const workLater = async (): Promise<void> => {
      h.clock.advance(hours(1));
      await h.workAll();
    };
    const deliver = async (batchId: number): Promise<void> => {
      await h.sendSigned('usage', { body: JSON.stringify({ batchId, events: [{ type: 'used' }] }) });
      await h.workAll();
    };
    return { ...h, handler, workLater, deliver };
  }

  it('is listed once after events park, and is not applied after it is discarded', async () => {
    const { handler, deliver, workLater, run, json } = await aBatchSource();
    handler.isDown = true;
    await deliver(1);

    await run('events park --all --yes');
    await workLater();
    const parked = await json('events list --status parked');
    handler.isDown = false;
    await run(`dlq discard --id ${parked[0].eventId} --reason test --yes`);
    await run('dlq redrive --all');
    await workLater();

    expect([parked.length, handler.applied]).toEqual([1, 0]);
  });

  it('is not parked again by events retry after an operator has decided that it is new', async () => {
    const { handler, deliver, workLater, run, workAll, parked } = await aBatchSource();
    await deliver(1);
    await deliver(2);
    await workLater();
    handler.isDown = true;
    await run('dlq redrive --all --process-ambiguous --yes');
    await workAll();
    handler.isDown = false;

    await run('events retry --all --yes');
    await workAll();
    await workLater();

    expect([parked(), handler.applied]).toEqual([[], 2]);
  });
});

it.each(['retry', 'park'])(
  "events %s selects an event only once if its inbox row is stored under an earlier release's ID",
  async (command) => {
    // The first release used `null` as this event's ID. Its current ID is the hash of its body.
    const body = JSON.stringify({ id: 'null', type: 'failing' });
    const h = await createTestSystem();
    await h.deliver('template', 'broken', {}, 'private');
    const [template] = await h.items(TABLES.inbox);
    const identity = { id: { S: 'shop#null' }, source: { S: 'shop' }, eventId: { S: 'null' } };
    const Item = { ...template, ...identity, bodyHash: { S: sha256Hex(body) } };
    await h.stage.client.send(new PutItemCommand({ TableName: TABLES.inbox, Item }));
    await h.sendSigned('shop', { body });

    const listed = await h.run('events list --status failed --source shop');
    const { code, printed, notes } = await h.run(`events ${command} --all --yes`);

    expect([code, printed.length]).toEqual([0, 1]);
    expect(notes).not.toContain('Skipping');
    expect([listed.printed.length, listed.notes.includes('Not searched')]).toEqual([2, false]);
  },
);

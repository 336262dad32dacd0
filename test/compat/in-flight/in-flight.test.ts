/** Runs the current code on the unfinished work that `record.ts` recorded. */
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import * as api from '../../../lambda/oncehook.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import type { Receiver } from '../../support/receiver.ts';
import { allowRewording } from '../../support/releases/allow-rewording.ts';
import { decodeDump, readFixture, shapesOf } from '../../support/releases/fixtures.ts';
import { createReceipts, createRelay, createShops } from './scenario.ts';

/** Restores the tables and the messages. Each message is visible at once, as it is when SQS delivers it early. */
async function restore<Rig extends Receiver>(h: Rig, dump: ReturnType<typeof decodeDump>): Promise<Rig> {
  for (const TableName of Object.keys(dump.tables)) {
    for (const Item of dump.tables[TableName]) await h.stage.client.send(new PutItemCommand({ TableName, Item }));
  }
  for (const { url, body, attributes, groupId, sentAt } of dump.messages) {
    h.clock.set(sentAt);
    h.queues.put(url, body, attributes, groupId);
  }
  h.clock.set(dump.now);
  return h;
}

describe.each(shapesOf('in-flight'))('work in flight in the shape %s', (shape) => {
  const dump = decodeDump(readFixture(`in-flight/${shape}.json`));
  const openShops = async () => restore(await createShops(aMailer), dump.shops);

  it('is listed as the release listed it', async () => {
    const shops = await openShops();

    expect(dump.shops.listed.length).toBeGreaterThan(7);
    expect(await shops.json('events list')).toMatchObject(dump.shops.listed.map(allowRewording));
  });

  it("applies each tenant's failing event once, and recognizes a redelivery and a twin", async () => {
    const shops = await openShops();

    await shops.pass(6);
    await shops.payFor('acme', 'held');
    await shops.payFor('globex', 'twin', 'held');

    expect(await shops.balances()).toMatchObject({
      'acme:failing': 10,
      'globex:failing': 10,
      'acme:held': 10,
      'globex:held': 10,
    });
  });

  it('sends a waiting message, a held one only after a redrive, and a discarded one never', async () => {
    const shops = await openShops();
    const sent = () => shops.api.sent.filter((id) => !id.includes('#failing#'));

    await shops.pass(12);
    const beforeRedrive = sent();
    await shops.run('dlq redrive --queue outbox --because operator --yes');
    await shops.pass(6);

    expect(beforeRedrive).toEqual(['ledger/globex#held#1']);
    expect(sent()).toEqual(['ledger/globex#held#1', 'ledger/acme#held#1']);
    expect([shops.inQueue('outbox'), shops.inQueue('outboxDlq')]).toEqual([[], []]);
  });

  it('keeps a repair stopped until it is resumed and redriven, and then applies it once to each event', async () => {
    const shops = await openShops();

    await shops.pass(1);
    const whileStopped = await shops.balances();
    await shops.run('events repair tenfold --resume --yes');
    await shops.run('dlq redrive --all --yes');
    await shops.pass(1);

    expect(whileStopped).toMatchObject({ 'acme:repaired': 1, 'acme:stopped': 10, 'acme:queued': 10 });
    expect(await shops.balances()).toMatchObject({ 'acme:repaired': 1, 'acme:stopped': 1, 'acme:queued': 1 });
  });

  it('sends a partly published event only to the target that lacks it, with the same key', async () => {
    const relay = await restore(await createRelay(createTestSystem, api), dump.relay);

    relay.clock.advance(hours(1));
    await relay.workAll();

    const [[target, key]] = dump.relay.sent;
    expect([target, relay.sent]).toEqual(['orders', [['audit', key]]]);
  });
});

describe.each(shapesOf('corrections'))('a replaced message and an erased customer in the shape %s', (shape) => {
  const dump = decodeDump(readFixture(`corrections/${shape}.json`));
  const open = async () => restore(await createReceipts(aMailer), dump);

  it('are listed as the release listed them', async () => {
    const receipts = await open();

    expect(dump.listed).toContainEqual(expect.objectContaining({ eventId: 'erased', payload: 'erased' }));
    expect(await receipts.json('events list')).toMatchObject(dump.listed.map(allowRewording));
  });

  it('let a redrive send only the corrected copy', async () => {
    const receipts = await open();
    receipts.clock.advance(1000);

    const { notes } = await receipts.run('dlq redrive --queue outbox --all');
    await receipts.pass(6);

    expect(notes).toContain('1 redriven, 1 skipped as replaced');
    expect(receipts.api.mailed).toEqual(['cus_kept@right.example']);
  });

  it('keep a resend of the erased event from being applied or stored', async () => {
    const receipts = await open();

    await receipts.payAs('cus_gone', 'erased');
    await receipts.pass(6);

    expect(receipts.api.attempted).toEqual([]);
    expect(await receipts.json('events list --payload-value cus_gone')).toEqual([]);
    expect(await receipts.json('events list --payload-value cus_kept')).toHaveLength(1);
  });
});

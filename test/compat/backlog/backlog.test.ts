/** Runs the current code on the unfinished work that `record.ts` recorded. */
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { describe, expect, it } from 'vitest';
import { decodeSource } from '../../../lambda/authoring/source-snapshot.ts';
import * as api from '../../../lambda/oncehook.ts';
import { aConsumer, addAmount } from '../../support/flows/a-consumer.ts';
import { createTestSystem, HISTORY_QUEUE } from '../../support/history/test-system.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { allowRewording } from '../../support/releases/allow-rewording.ts';
import { decodeDump, readFixture, shapesOf } from '../../support/releases/fixtures.ts';
import { createApplication, REPAIRS, workUntil } from './scenario.ts';

const HOP_MS = 300_000;
const HOUR_MS = 3_600_000;

describe.each(shapesOf('backlog'))('a backlog in the shape %s', (shape) => {
  const dump = decodeDump(readFixture(`backlog/${shape}.json`));
  const messages: readonly { url: string; body: string; groupId?: string; sentAt: never; visibleAt: number }[] =
    dump.messages;
  const messageOf = <Message extends { body: string }>(list: readonly Message[], eventId: string) =>
    list.find(({ body }) => JSON.parse(body).eventId === eventId);
  const recorded = (eventId: string) => JSON.parse(messageOf(messages, eventId)?.body ?? '');

  /** Restores the tables, and the messages with their sent times and delays. */
  async function open() {
    const { sources, runs, failing } = createApplication(api, () => h.clock.now());
    const h = await createTestSystem({ effects: true, sources });
    for (const TableName of Object.keys(dump.tables)) {
      for (const Item of dump.tables[TableName]) await h.stage.client.send(new PutItemCommand({ TableName, Item }));
    }
    for (const { url, body, groupId, sentAt, visibleAt } of messages.toSorted((a, b) => a.sentAt - b.sentAt)) {
      h.clock.set(sentAt);
      const options = { MessageGroupId: groupId, DelaySeconds: (visibleAt - sentAt) / 1000 };
      await h.queues.client.send(new SendMessageCommand({ QueueUrl: url, MessageBody: body, ...options }));
    }
    h.clock.set(dump.now);
    return {
      ...h,
      failing,
      workFor: (ms: number) => workUntil(h, EVENTS, h.clock.now() + ms),
      timesOf: (eventId: string) => runs.filter(({ id }) => id === eventId).map(({ atMs }) => atMs),
      deadLetters: () => h.queues.messages(DEAD_LETTERS).map(({ body }) => JSON.parse(body)),
      balanceOf: async (id: string) =>
        (await h.stage.items('accounts')).find(({ accountId }) => accountId === id)?.['balance'],
    };
  }

  it.each([
    ['hopping', ['lineage.id', 'lineage.sinceMs', 'hop.sentAtMs', 'hop.receives', 'early.failedAtMs', 'early.fromMs']],
    ['retried', ['lineage.slotWaitMs', 'slot.perSecond', 'slot.atMs', 'slot.sinceMs', 'tenant']],
  ])('keeps the fields and the group of the message %s in its next hop', async (eventId, paths) => {
    const h = await open();

    await h.workFor(HOP_MS);

    const next = messageOf(h.queues.messages(EVENTS), eventId);
    for (const path of paths) expect(recorded(eventId)).toHaveProperty(path);
    expect(next?.sentAt).toBeGreaterThan(dump.now);
    expect(next?.groupId).toBe(messageOf(messages, eventId)?.groupId);
    expect(JSON.parse(next?.body ?? '')).toMatchObject(recorded(eventId));
  });

  it('applies each waiting event once, when its retry or slot is due', async () => {
    const h = await open();

    await h.workFor(HOUR_MS);

    // The leftover copy of `copied` is overdue. Only the row's `scheduledBy` makes it wait.
    for (const id of ['hopping', 'copied']) expect(h.timesOf(id)).toEqual([recorded(id).notBeforeMs]);
    for (const id of ['slotted', 'retried']) expect(h.timesOf(id)).toEqual([recorded(id).slot.atMs]);
    expect(h.queues.messages(EVENTS)).toEqual([]);
  });

  it('retries a message in mid-hop early once another event has recovered', async () => {
    const h = await open();
    h.failing.add('new');
    await h.deliver('new', 'paid', {}, 'flaky');
    await h.workAll();
    h.failing.clear();

    await h.workFor(HOP_MS);

    expect(h.timesOf('hopping')).toEqual([messageOf(messages, 'hopping')?.visibleAt]);
  });

  it('gives a new event the slot after the last one of its rate limit bucket', async () => {
    const h = await open();

    await h.deliver('new', 'paid', {}, 'paced');
    await h.deliver('other', 'paid', { customer: 'cus_8' }, 'paced');
    await h.workFor(HOUR_MS);

    // SQS rounds a delay up to whole seconds.
    expect(h.timesOf('new')).toEqual([expect.closeTo(recorded('retried').slot.atMs + 1_000_000, -3)]);
    expect(h.timesOf('other')).toEqual([dump.now + 2000]);
  });

  it('counts the events that wait for a slot', async () => {
    const h = await open();

    expect(await h.services.inbox.slotWaits(h.clock.now())).toMatchObject([{ source: 'paced', events: 2 }]);
  });

  it('runs a queued repair once, and parks one whose event has been applied again', async () => {
    const h = await open();

    await h.workAll();
    for (const name of ['v1', 'v2']) await h.run(`events repair tenfold --source ledger --release ${name} --yes`);
    await h.workAll();

    expect(await Promise.all(['repaired', 'unrepaired', 'stale'].map(h.balanceOf))).toEqual([1, 1, 20]);
    expect(h.deadLetters().at(-1)).toMatchObject({ source: REPAIRS, eventId: 'stale', reason: 'replaced' });
  });

  it('lists the reasons of its dead letters, and redrives them', async () => {
    const h = await open();

    const listed = JSON.stringify(await h.json('dlq list'));
    await h.run('dlq redrive --all --yes');
    await h.workFor(HOUR_MS);

    expect(listed).toMatch(/"reason":"rate-limited".*"reason":"replaced"/);
    expect([h.timesOf('overdue').length, await h.balanceOf('replaced')]).toEqual([1, 20]);
  });

  it("shows every event's release, warnings, repairs and effects as the release did", async () => {
    const h = await open();

    expect(dump.shown).toHaveLength(20);
    for (const event of dump.shown) {
      expect(await h.json(`events show ${event.source} ${event.eventId} --effects`)).toMatchObject([
        allowRewording(event),
      ]);
    }
  });

  it('writes the effects of a queued history message', async () => {
    const h = await open();

    await h.workAll(HISTORY_QUEUE);

    expect(await h.json('events show ledger unwritten --effects')).toMatchObject([
      { effects: [{ isCurrent: true, release: 'v3', writes: [{ change: 'ADD balance 10' }] }] },
    ]);
  });

  it('recognizes an entry of a batch in a different batch', async () => {
    const h = await open();

    await h.deliverBatch(['second', 'third'].map((id) => ({ id, type: 'paid' })));
    await h.workAll();

    expect(h.outcomes).toContainEqual(expect.objectContaining({ bodyMismatch: false, isRegrouped: true }));
  });

  // A deployment replaces the snapshots, so those of version 1 are not read.
  it.runIf(JSON.parse(dump.snapshot).v === 2)('reads the repairs of a source snapshot', () => {
    expect(decodeSource(dump.snapshot)?.repairs?.get('tenfold')?.has('paid')).toBe(true);
  });

  it('applies an outbox message that was parked as no-handler once after a redrive', async () => {
    const consumer = await aConsumer(addAmount);
    for (const row of dump.consumerRows) await consumer.stage.put('inbox', row);
    consumer.clock.advance(HOUR_MS);

    consumer.put();
    await consumer.round();
    consumer.put();
    await consumer.round();

    expect([consumer.kinds(), await consumer.balance()]).toEqual([['processed', 'duplicate'], 5]);
    expect(await consumer.rows()).toMatchObject([{ id: dump.consumerRows[0].id, status: 'processed' }]);
  });
});

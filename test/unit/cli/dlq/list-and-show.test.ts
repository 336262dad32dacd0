import { beforeEach, describe, expect, it } from 'vitest';
import { REASONS } from '../../../../cli/dlq/select-messages.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { BODY, dlqOf, parked } from './a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});
const { all, dlq, run } = dlqOf(() => scene);

describe('dlq list', () => {
  it('shows each message once, however many there are, and leaves all of them visible', async () => {
    for (let n = 0; n < 25; n += 1) dlq().put(parked(`evt_${n}`));

    const { code, json, noted } = await run('list', '--json');

    expect(code).toBe(0);
    expect(json().map(({ eventId }) => eventId)).toEqual(Array.from({ length: 25 }, (_, n) => `evt_${n}`));
    expect(dlq().visible()).toEqual(all());
    expect(noted.at(-1)).toBe('Listed 25 messages.');
  });

  it('aligns the messages under their heading, whatever the length of their reasons', async () => {
    for (const reason of Object.keys(REASONS))
      scene.queues.outboxDlq.put('{}', { id: `message#${reason}#1`, topic: 'a', reason });

    const { printed } = await run('list', '--queue', 'outbox');

    const columns = printed.map((line) => line.indexOf('message'));
    expect([columns.length, new Set(columns).size]).toEqual([Object.keys(REASONS).length + 1, 1]);
  });

  it("shows each message's park reason and error, but not its body", async () => {
    dlq().put(parked('evt_1'));
    dlq().put('no envelope: a private body');

    const { printed } = await run('list');

    expect(printed.slice(1)).toEqual([
      '2026-12-01T00:00:00.000Z  max-attempts          bazaar evt_1 (slip.credited)  Error: the ledger is closed',
      '2026-12-01T00:00:00.000Z  unreadable            message-2: the message has no JSON',
    ]);
  });

  it('shows which entries of a batch are invalid', async () => {
    const message = '1 of 3 entries cannot be used. 1: the event has no type';
    const lastError = { name: 'Permanent', message };
    dlq().put(
      parked('body_ab_all', {
        types: ['delivery'],
        itemIndex: 'all',
        wait: { parked: { reason: 'permanent', lastError } },
      }),
    );

    const { printed } = await run('list');

    expect(printed[1]).toContain(`permanent             bazaar body_ab_all (delivery)  Permanent: ${message}`);
  });

  it('waits for the keeper, and exits with 2 if a dead letter is still not stored', async () => {
    dlq().put(parked('evt_1'));
    dlq().hideNext(2000);
    dlq().put(parked('evt_2'));
    const waited = await run('list');
    dlq().hideNext();

    const { code, noted } = await run('list');

    expect([waited.code, waited.noted.at(-1)]).toEqual([0, 'Listed 2 messages.']);
    expect([code, noted.at(-1)]).toEqual([2, expect.stringContaining('Not read: about 1 dead letter')]);
  });

  it.each([
    [['--type', 'slip.credited'], 'Listed 2 messages.'],
    [['--max', '2'], 'Listed 2 messages.'],
    [['--max', '1'], 'Listed 1 of about 2.'],
  ])("with %j, gives the queue's depth only if it has not listed that many: %s", async (flags, note) => {
    for (const id of ['evt_1', 'evt_2']) dlq().put(parked(id));

    const { noted } = await run('list', ...flags);

    expect(noted.at(-1)).toBe(note);
  });

  it('reports an interruption', async () => {
    for (let n = 0; n < 42; n += 1) dlq().put(parked(`evt_${n}`));
    const operator = scene.operate();
    Object.assign(operator.context.terminal, { print: () => operator.interruption.abort() });

    const code = await operator.run('dlq', 'list');

    expect([code, operator.noted.slice(1)]).toEqual([
      2,
      ['Listed 40 of about 42. Interrupted: the remaining messages were not read.'],
    ]);
  });

  it('succeeds on reaching --max, even if it is interrupted at that point', async () => {
    for (let n = 0; n < 42; n += 1) dlq().put(parked(`evt_${n}`));
    const operator = scene.operate();
    Object.assign(operator.context.terminal, { print: () => operator.interruption.abort() });

    const code = await operator.run('dlq', 'list', '--max', '3');

    expect([code, operator.noted.at(-1)]).toEqual([0, 'Listed 3 of about 42.']);
  });

  it('names the outbox queue when its DLQ is empty, because an event may be parked in another', async () => {
    dlq().put(parked('evt_1'));

    const { noted } = await run('list', '--queue', 'outbox');

    expect(noted.slice(-2)).toEqual([
      'No messages are in the DLQ of the outbox queue.',
      'Parked now: about 1 event. See: npx oncehook dlq list --stack Oncehook-test',
    ]);
  });

  it('stops at --max and releases every message', async () => {
    for (let n = 0; n < 12; n += 1) dlq().put(parked(`evt_${n}`));

    const { printed } = await run('list', '--max', '3', '--json');

    expect(printed).toHaveLength(3);
    expect(dlq().visible()).toHaveLength(12);
  });

  it('lists the outbox DLQ by outbox ID and topic', async () => {
    scene.queues.outboxDlq.put('{"amount":5}', {
      id: 'stripe#evt_1#1',
      topic: 'receipt.requested',
      reason: 'permanent',
    });
    scene.queues.outboxDlq.put('{"amount":5}', { id: 'stripe#evt_2#1', topic: 'receipt.requested' });

    const { printed } = await run('list', '--queue', 'outbox');

    expect(printed.slice(1)).toEqual([
      '2026-12-01T00:00:00.000Z  permanent             stripe#evt_1#1 (receipt.requested)',
      '2026-12-01T00:00:00.000Z  receives              stripe#evt_2#1 (receipt.requested)',
    ]);
  });
});

describe('dlq show', () => {
  it('finds a message by event ID, key or message ID, and prints its envelope without the body', async () => {
    dlq().put(parked('evt_0'));
    dlq().put(parked('evt_1', { headers: { 'webhook-id': 'evt_1' } }));

    for (const id of ['evt_1', 'bazaar#evt_1', 'message-2']) {
      const { json, printed } = await run('show', id, '--json');

      expect(json()).toEqual([
        expect.objectContaining({
          source: 'bazaar',
          eventId: 'evt_1',
          reason: 'max-attempts',
          headers: { 'webhook-id': 'evt_1' },
          body: { bytes: Buffer.byteLength(BODY) },
          messageId: 'message-2',
        }),
      ]);
      expect(printed.join()).not.toContain('private');
    }
    expect(dlq().visible()).toEqual(all());
  });

  it('writes only the exact body with --body', async () => {
    dlq().put(parked('evt_1'));

    const { written, printed } = await run('show', 'evt_1', '--body');

    expect(Buffer.concat(written).toString()).toBe(BODY);
    expect(printed).toEqual([]);
  });

  it('writes a body stored in S3 to a new file with --output', async () => {
    scene.storedBodies.set('bazaar/abc', Buffer.from(BODY));
    dlq().put(parked('evt_1', { body: { kind: 'stored', bucket: 'bodies', key: 'bazaar/abc' } }));
    const files: [string, string][] = [];
    const operator = scene.operate({
      writeNewFile: async (path, bytes) => void files.push([path, Buffer.from(bytes).toString()]),
    });

    await operator.run('dlq', 'show', 'evt_1', '--body', '--output', 'body.json');

    expect(files).toEqual([['body.json', BODY]]);
    expect([operator.printed, operator.written]).toEqual([[], []]);
  });

  it('fails for a deleted body, an unknown message, and --output without --body', async () => {
    dlq().put(parked('evt_1', { body: { kind: 'stored', bucket: 'bodies', key: 'bazaar/gone' } }));

    const refusals = [
      await run('show', 'evt_1', '--body'),
      await run('show', 'evt_2'),
      await run('show', 'evt_1', '--output', 'x'),
    ];

    expect(refusals.map(({ code }) => code)).toEqual([1, 1, 1]);
    expect(refusals.map(({ noted }) => noted.at(-1))).toEqual([
      expect.stringContaining('The body is gone'),
      expect.stringContaining('Message not found in the DLQ: evt_2'),
      expect.stringContaining('Add --body'),
    ]);
    expect(dlq().visible()).toEqual(all());
  });
});

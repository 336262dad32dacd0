import { beforeEach, describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../../lambda/core/inbox/inbox-key.ts';
import { decodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { days, epochMs, plus } from '../../../../lambda/core/time.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { anEvent } from '../../../support/events.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { credit } from '../../../support/protocol.ts';
import { BODY, dlqOf, expired, parked } from './a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});
const { all, dlq, run } = dlqOf(() => scene);

describe('dlq redrive', () => {
  it('moves each event to the events queue with its park reason, which marks it as a redrive', async () => {
    for (let n = 0; n < 25; n += 1) dlq().put(parked(`evt_${n}`));

    const { code, noted } = await run('redrive', '--all');

    expect([code, noted.at(-1)]).toEqual([0, '25 redriven']);
    expect(dlq().stored).toEqual([]);
    const sent = scene.queues.events.sent.map(({ body }) => decodeEnvelope(body));
    expect(sent.map(({ eventId }) => eventId).sort()).toEqual(Array.from({ length: 25 }, (_, n) => `evt_${n}`).sort());
    for (const envelope of sent) {
      expect(envelope.wait).toMatchObject({
        parked: { reason: 'max-attempts' },
        accepted: undefined,
        notBefore: undefined,
      });
      expect(envelope.body).toEqual({ kind: 'inline', bytes: Buffer.from(BODY) });
    }
  });

  it('redrives only the event given by --id, and leaves the others visible', async () => {
    dlq().put(parked('evt_1'));
    dlq().put(parked('evt_2'));

    const { code, json } = await run('redrive', '--id', 'bazaar#evt_2', '--json');

    expect(code).toBe(0);
    expect(json()).toEqual([{ name: 'bazaar evt_2', messageId: 'message-2', kind: 'redriven', forced: false }]);
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('sends at most --max messages, not counting skipped ones', async () => {
    dlq().put(expired('evt_0'));
    for (let n = 1; n < 15; n += 1) dlq().put(parked(`evt_${n}`));

    await run('redrive', '--all', '--max', '2');

    expect(scene.queues.events.sent.map(({ body }) => decodeEnvelope(body).eventId)).toEqual(['evt_1', 'evt_2']);
    expect(dlq().visible()).toHaveLength(13);
  });

  it('leaves an unreadable message in the DLQ', async () => {
    dlq().put('no envelope');
    dlq().put(parked('evt_1'));

    const { code, noted } = await run('redrive', '--all');

    expect([code, noted.at(-1)]).toEqual([2, '1 redriven, 1 skipped as unreadable']);
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('skips an event that was parked as expired', async () => {
    dlq().put(expired('evt_1'));

    const { code, noted } = await run('redrive', '--all');

    expect([code, scene.queues.events.sent]).toEqual([2, []]);
    expect(noted.at(-1)).toContain('1 skipped as possibly older than the dedup window');
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('skips an event older than the dedup window, unless it still has an inbox row', async () => {
    await scene.protocol.process(anEvent({ eventId: 'known' }), async () => {
      throw new Error('failed');
    });
    dlq().put(parked('known'));
    dlq().put(parked('unknown'));
    dlq().put(parked('young', { receivedAt: plus(T0, days(10)) }));
    scene.clock.advance(days(90));

    const { json } = await run('redrive', '--all', '--json');

    expect(Object.fromEntries(json().map(({ name, kind }) => [name, kind]))).toEqual({
      'bazaar known': 'redriven',
      'bazaar unknown': 'expired',
      'bazaar young': 'redriven',
    });
  });

  it('relies on the park reason if the dedup window cannot be read, and prints a note', async () => {
    scene.inspection.workEnvironment = async () => {
      throw new UserError('access denied');
    };
    dlq().put(parked('old', { receivedAt: epochMs(0) }));

    const { code, noted } = await run('redrive', '--all');

    expect(code).toBe(0);
    expect(noted).toContain('note: only events parked as expired count as expired: access denied');
  });

  it('forces an expired event only with --process-expired and a confirmation', async () => {
    dlq().put(expired('evt_1'));
    dlq().put(parked('evt_2'));

    const unasked = await run('redrive', '--all', '--process-expired');
    const { code } = await run('redrive', '--all', '--process-expired', '--yes');

    expect([unasked.code, unasked.noted.at(-1)]).toEqual([1, expect.stringContaining('Add --yes')]);
    expect(code).toBe(0);
    expect(
      scene.queues.events.sent
        .map(({ body }) => decodeEnvelope(body))
        .map(({ eventId, wait }) => [eventId, wait.accepted !== undefined])
        .sort(),
    ).toEqual([
      ['evt_1', true],
      ['evt_2', false],
    ]);
  });

  it('redrives an event once per run, even if it returns to the DLQ during the run', async () => {
    dlq().put(parked('evt_1'));
    scene.queues.events.before = () => void dlq().put(parked('evt_1'));

    const { code, noted } = await run('redrive', '--all');

    expect([code, noted.at(-1)]).toEqual([0, '1 redriven']);
    expect(all()).toEqual(['message-2']);
    expect(scene.queues.events.sent).toHaveLength(1);
  });

  it('keeps an event in the DLQ if sending it fails', async () => {
    for (let n = 0; n < 3; n += 1) dlq().put(parked(`evt_${n}`));
    let sends = 0;
    scene.queues.events.before = () => {
      sends += 1;
      if (sends === 2) throw new UserError('SQS could not do SendMessage: ServiceUnavailable');
    };

    const { code, noted } = await run('redrive', '--all');

    expect([code, ...noted.slice(-2)]).toEqual([
      1,
      '2 redriven',
      'oncehook: SQS could not do SendMessage: ServiceUnavailable',
    ]);
    expect(dlq().visible()).toEqual(['message-2']);
    expect(scene.queues.events.sent).toHaveLength(2);
  });

  it('stops after the current batch of 20 on Ctrl-C', async () => {
    for (let n = 0; n < 25; n += 1) dlq().put(parked(`evt_${n}`));
    const operator = scene.operate();
    scene.queues.events.before = () => operator.interruption.abort();

    const code = await operator.run('dlq', 'redrive', '--all');

    expect([code, ...operator.noted.slice(-2)]).toEqual([
      2,
      'Interrupted. Run the command again to continue.',
      '20 redriven',
    ]);
    expect(scene.queues.events.sent).toHaveLength(20);
    expect(dlq().visible()).toHaveLength(5);
  });

  it('reports progress every 100 messages', async () => {
    for (let n = 0; n < 201; n += 1) dlq().put(parked(`evt_${n}`));

    const { noted } = await run('redrive', '--all');

    expect(noted.slice(-3)).toEqual(['100 of about 201', '200 of about 201', '201 redriven']);
  });

  it('reports that a message is in both queues if deleting it from the DLQ fails', async () => {
    dlq().put(parked('evt_1'));
    dlq().remove = () => {
      throw new UserError('access denied: these credentials may not call s3:DeleteObject');
    };

    const { code, noted } = await run('redrive', '--all');

    expect(code).toBe(1);
    expect(noted.at(-1)).toMatch(/^oncehook: bazaar#evt_1 was redriven but is still in the DLQ: access denied/);
  });

  it('does not reapply an event that was applied in the meantime', async () => {
    dlq().put(parked('evt_1'));
    await scene.protocol.process(anEvent({ eventId: 'evt_1', bodyHash: sha256Hex(BODY) }), credit());

    await run('redrive', '--id', 'evt_1');
    const [sent] = scene.queues.events.sent;
    const { source, eventId } = decodeEnvelope(sent?.body ?? '');

    expect(await scene.protocol.process(anEvent({ source, eventId }), credit())).toMatchObject({ kind: 'duplicate' });
  });

  it.each([[[]], [['--id', 'evt_1', '--all']]])('rejects the missing or conflicting selection %j', async (args) => {
    dlq().put(parked('evt_1'));

    const { code, noted } = await run('redrive', ...args);

    expect([code, noted]).toEqual([
      1,
      [expect.stringMatching(/^oncehook: Select messages with either --id ID or --all/)],
    ]);
    expect(dlq().visible()).toEqual(all());
  });

  it('fails for an ID that is not in the DLQ', async () => {
    dlq().put(parked('evt_1'));

    const { code } = await run('redrive', '--id', 'evt_2');

    expect([code, dlq().visible(), scene.queues.events.sent]).toEqual([1, all(), []]);
  });
});

describe('redriving the outbox DLQ', () => {
  const ATTRIBUTES = { id: 'stripe#evt_1#1', topic: 'receipt.requested', createdAt: '2026-12-01T00:00:00.000Z' };

  it.each([
    ['the park reason that its consumer recorded', { reason: 'permanent' }, 'permanent'],
    ['the reason "receives" if SQS dead-lettered it', {}, 'receives'],
  ])('sends the message with %s, which marks it as a redrive', async (_case, given, reason) => {
    scene.queues.outboxDlq.put('{"amount":5}', { ...ATTRIBUTES, ...given });

    await run('redrive', '--queue', 'outbox', '--id', 'stripe#evt_1#1');

    expect(scene.queues.outbox.sent).toEqual([
      { body: '{"amount":5}', attributes: { ...ATTRIBUTES, reason }, fifo: undefined, group: ATTRIBUTES.topic },
    ]);
    expect(scene.queues.outboxDlq.stored).toEqual([]);
  });

  it('keeps the FIFO group, uses a new deduplication ID, and says that the message runs last', async () => {
    const { queues, operate } = await anOperatorOfADeployment({ isOutboxFifo: true });
    queues.outboxDlq.put('{"amount":5}', ATTRIBUTES, 'group-1');

    const operator = operate();
    await operator.run('dlq', 'redrive', '--queue', 'outbox', '--all');

    expect(operator.noted.join()).toContain('runs after the later messages of its FIFO group');
    expect(queues.outbox.sent).toMatchObject([{ fifo: { groupId: 'group-1', deduplicationId: 'message-1-1' } }]);
  });

  it('forces an expired message only with --process-expired', async () => {
    scene.queues.outboxDlq.put('{"amount":5}', { ...ATTRIBUTES, reason: 'expired' });

    const left = await run('redrive', '--queue', 'outbox', '--all');
    await run('redrive', '--queue', 'outbox', '--all', '--process-expired', '--yes');

    expect(left.code).toBe(2);
    expect(scene.queues.outbox.sent).toMatchObject([{ attributes: { ...ATTRIBUTES, force: '["age"]' } }]);
  });

  it('skips a message that has no outbox ID', async () => {
    scene.queues.outboxDlq.put('{"amount":5}', {});

    const { code } = await run('redrive', '--queue', 'outbox', '--all');

    expect([code, scene.queues.outboxDlq.visible()]).toEqual([2, ['message-1']]);
  });
});

describe('the deliveries DLQ', () => {
  const toTarget = (target: string) => ({ id: 'stripe#evt_1#1', topic: 'receipt.requested', target });

  it('identifies each message by its outbox ID and target', async () => {
    scene.queues.deliveriesDlq.put('{"amount":5}', toTarget('billing'));

    const { printed } = await run('list', '--queue', 'deliveries');
    const { json } = await run('show', 'stripe#evt_1#1', '--queue', 'deliveries', '--json');

    expect(printed.at(-1)).toMatch(/receives +'stripe#evt_1#1 → billing' \(receipt\.requested\)$/);
    expect(json()).toMatchObject([{ kind: 'outbox', id: 'stripe#evt_1#1', target: 'billing' }]);
  });

  it('redrives one message per target for an outbox ID', async () => {
    for (const target of ['billing', 'search']) scene.queues.deliveriesDlq.put('{"amount":5}', toTarget(target));

    const { code, noted } = await run('redrive', '--queue', 'deliveries', '--id', 'stripe#evt_1#1');

    expect([code, noted.at(-1)]).toEqual([0, '2 redriven']);
    expect(scene.queues.deliveries.sent.map(({ attributes }) => attributes)).toMatchObject([
      toTarget('billing'),
      toTarget('search'),
    ]);
    expect(scene.queues.deliveriesDlq.stored).toEqual([]);
  });
});

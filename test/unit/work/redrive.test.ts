import { describe, expect, it } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
import { Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { sdkError } from '../../support/protocol.ts';
import { DEAD_LETTERS, EVENTS, MAX_ATTEMPTS } from '../../support/receiver.ts';
import { boom, event, handler, lastOutcome, make, putEnvelope, seen, send } from './a-worker.ts';

describe('a redrive', () => {
  it('of a parked event after the fix applies it, and a second one is a duplicate', async () => {
    const receiver = await make(() => new Permanent('a bug'));
    await send(receiver);
    await receiver.work();
    const [message] = receiver.queues.messages(DEAD_LETTERS);
    handler.failing = undefined;

    receiver.queues.put(EVENTS, message?.body ?? '');
    receiver.redrive();
    await receiver.work();
    await receiver.work();

    expect(receiver.outcomes.slice(-2).map(({ kind }) => kind)).toEqual(['processed', 'duplicate']);
    expect(await receiver.stage.items('outbox')).toHaveLength(1);
  });

  it.each(['console', 'command line'] as const)(
    'from the %s applies an event whose dead letter was sent but whose row is not yet marked as parked',
    async (by) => {
      const receiver = await make(() => new Permanent('a bug'));
      await send(receiver);
      let isRedriven = false;
      receiver.stage.intercept(({ name }) => {
        if (name !== 'UpdateItemCommand' || isRedriven) return undefined;
        // The dead letter has already been sent, and the update that marks the row times out.
        isRedriven = true;
        receiver.redrive(by);
        receiver.clock.advance(12_000);
        return { before: sdkError('TimeoutError') };
      });
      await receiver.work();
      handler.failing = undefined;

      expect(await receiver.work()).toBe('done');
      expect(lastOutcome(receiver)).toEqual({ kind: 'processed', attempt: 1 });
    },
  );

  it("gets one fresh set of attempts, even if the event's row was never marked as parked", async () => {
    const receiver = await make(boom);
    putEnvelope(receiver);
    receiver.stage.intercept(({ input }) =>
      JSON.stringify(input).includes('"parked"') ? { before: sdkError('TimeoutError') } : undefined,
    );
    for (let n = 1; n <= MAX_ATTEMPTS; n += 1) {
      await receiver.work();
      receiver.clock.advance(3_600_000);
    }
    expect(await receiver.stage.items('inbox')).toMatchObject([{ status: 'claimed', attempts: MAX_ATTEMPTS }]);
    receiver.stage.intercept(undefined);
    receiver.queues.delete(EVENTS, 'message-1');
    receiver.redrive();
    seen.length = 0;

    while (receiver.queues.messages(EVENTS).length > 0) {
      await receiver.work();
      receiver.clock.advance(3_600_000);
    }

    expect(seen).toHaveLength(MAX_ATTEMPTS);
    expect(receiver.parked()).toHaveLength(1);
  });

  it('of two dead letters for one event does not restart the attempts endlessly', async () => {
    const receiver = await make(boom);
    const parked = { reason: 'max-attempts', lastError: undefined } as const;
    putEnvelope(receiver, { wait: { parked } });
    receiver.clock.advance(1);
    putEnvelope(receiver, { wait: { parked } });

    for (let n = 0; n < 100 && receiver.queues.messages(EVENTS).length > 0; n += 1) {
      await receiver.work();
      await receiver.work();
      receiver.clock.advance(3_600_000);
    }

    expect(receiver.queues.messages(EVENTS)).toEqual([]);
    expect(seen.length).toBeLessThanOrEqual(3 * MAX_ATTEMPTS);
  });

  it('no longer counts as a redrive once RetryLater has requeued it', async () => {
    const receiver = await make((attempt) => (attempt === 1 ? new RetryLater(60, 'not yet') : undefined));
    putEnvelope(receiver, { wait: { parked: { reason: 'permanent', lastError: undefined } } });

    await receiver.work();

    expect(receiver.queued()).toMatchObject([{ wait: { parked: undefined } }]);
  });

  it('is needed to retry a parked event: messages that were queued before the parking make no attempt', async () => {
    const receiver = await make(() => new Permanent('a bug'));
    await send(receiver);
    await send(receiver);
    await send(receiver);
    receiver.clock.advance(10_001);

    expect([await receiver.work(), await receiver.work(), await receiver.work()]).toEqual(['done', 'done', 'done']);
    expect(seen).toHaveLength(1);
    expect(receiver.parked()).toHaveLength(1);
    expect(receiver.finalOutcomes().map(({ kind }) => kind)).toEqual(['parked', 'already-parked', 'already-parked']);

    handler.failing = undefined;
    receiver.redrive();
    await receiver.work();
    expect(lastOutcome(receiver)).toEqual({ kind: 'processed', attempt: 1 });
  });

  it('parks the event as expired if its message shows that it was first received 14 days ago', async () => {
    const receiver = await make();
    await send(receiver);
    const sent = receiver.queues.messages(EVENTS)[0]?.body ?? '';
    receiver.clock.advance(days(14));

    receiver.queues.put(EVENTS, sent);
    receiver.queues.delete(EVENTS, 'message-1');
    await receiver.work();

    expect(lastOutcome(receiver)).toEqual({ kind: 'expired' });
    expect(receiver.parked()).toMatchObject([{ parked: { reason: 'expired' } }]);
    expect(seen).toEqual([]);
  });

  it("is still possible for an event that expires in the queue, even under olderThanWindow: 'drop'", async () => {
    const receiver = await make();
    await receiver.sendSigned('dropping', { body: event('e1') });
    receiver.clock.advance(days(14));

    await receiver.work();

    expect(lastOutcome(receiver)).toEqual({ kind: 'expired' });
    expect(receiver.parked()).toMatchObject([{ parked: { reason: 'expired' } }]);
  });

  it('that accepts the age applies the event once, however old it is', async () => {
    const receiver = await make();
    putEnvelope(receiver, { wait: { accepted: ['age'] }, receivedAt: 1 as never });
    putEnvelope(receiver, { wait: { accepted: ['age'] }, receivedAt: 1 as never });

    await receiver.work();
    await receiver.work();

    expect(receiver.outcomes.map(({ kind }) => kind)).toEqual(['processed', 'duplicate']);
  });
});

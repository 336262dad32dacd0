import { describe, expect, it } from 'vitest';
import { processBatch } from '../../../../lambda/work/process-batch.ts';
import { aDeliverer, aMessage, anInvocation, aTarget } from './a-deliverer.ts';

const everything = aTarget({ name: 'audit' });
const receipts = aTarget({ name: 'mail', topics: ['receipt.requested'] });
const refunds = aTarget({ name: 'bank', topics: ['refund.requested'] });

describe('a message of the outbox queue', () => {
  it('is split into one message per target that subscribes to its topic, and deleted', async () => {
    const { deliver, sent, posts } = aDeliverer([everything, receipts, refunds]);

    expect(await deliver(aMessage({ group: 'acct-1' }), anInvocation())).toBe('done');

    const message = { id: 'shop#e1#1', topic: 'receipt.requested', group: 'acct-1', payload: '{"amount":5}' };
    expect(sent).toEqual([
      [
        { ...message, target: 'audit' },
        { ...message, target: 'mail' },
      ],
    ]);
    expect(posts).toEqual([]);
  });

  it('without a subscribed target is deleted and logged', async () => {
    const { deliver, sent, told } = aDeliverer([refunds]);

    expect(await deliver(aMessage(), anInvocation())).toBe('done');

    expect(sent).toEqual([]);
    expect(told).toEqual([{ unwanted: 'shop#e1#1', topic: 'receipt.requested' }]);
  });

  it("is kept if SQS rejects one target's message, and its retry splits it identically", async () => {
    const { deliver, sent, told, controls } = aDeliverer([everything, receipts]);
    controls.send = () => [{ kind: 'sent' }, { kind: 'not-sent', reason: 'InternalError' }];

    expect(await deliver(aMessage(), anInvocation())).toBe('keep');
    controls.send = (messages) => messages.map(() => ({ kind: 'sent' }));
    expect(await deliver(aMessage({}, { receives: 2 }), anInvocation())).toBe('done');

    expect(sent[1]).toEqual(sent[0]);
    expect(told).toEqual([
      {
        warning: 'a message could not be queued for every target',
        messageId: 'shop#e1#1',
        topic: 'receipt.requested',
        reason: 'mail: InternalError',
      },
    ]);
  });

  it('is kept if the SQS response does not mention it', async () => {
    const { deliver, controls } = aDeliverer();
    controls.send = () => [];

    expect(await deliver(aMessage(), anInvocation())).toBe('keep');
  });

  it('that fails does not fail the rest of its batch', async () => {
    const { deliver, controls } = aDeliverer();
    controls.send = ([message]) =>
      message?.id === 'shop#e2#1' ? [{ kind: 'not-sent', reason: 'InternalError' }] : [{ kind: 'sent' }];
    const batch = [1, 2, 3].map((n) => aMessage({ id: `shop#e${n}#1` }, { messageId: `m-${n}` }));

    const answer = await processBatch(batch, (message) => deliver(message, anInvocation()));

    expect(answer).toEqual({ batchItemFailures: [{ itemIdentifier: 'm-2' }] });
  });

  it('that fails blocks later messages of its FIFO group', async () => {
    const { deliver, sent, controls } = aDeliverer();
    controls.send = () => [{ kind: 'not-sent', reason: 'InternalError' }];
    const batch = [1, 2].map((n) => aMessage({ id: `shop#e${n}#1` }, { messageId: `m-${n}`, groupId: 'g' }));

    const answer = await processBatch(batch, (message) => deliver(message, anInvocation()));

    expect(answer.batchItemFailures).toHaveLength(2);
    expect(sent).toHaveLength(1);
  });

  it('is left to a later invocation when this one is about to time out', async () => {
    const { deliver, sent } = aDeliverer();

    expect(await deliver(aMessage(), anInvocation(AbortSignal.abort()))).toBe('keep');
    expect(sent).toEqual([]);
  });

  it.each(['id', 'topic'])('without its %s attribute is kept until SQS moves it to the DLQ', async (missing) => {
    const { deliver, sent, told } = aDeliverer();
    const { [missing]: _gone, ...attributes } = aMessage().attributes;

    expect(await deliver(aMessage({}, { attributes }), anInvocation())).toBe('keep');
    expect(sent).toEqual([]);
    expect(told).toEqual([{ warning: 'a message lacks the attributes of an outbox message', sqsMessageId: 'm-1' }]);
  });
});

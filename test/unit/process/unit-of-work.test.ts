import { describe, expect, it } from 'vitest';
import type { Handler, Work } from '../../../lambda/core/handler/handler.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';
import { outcomeOf } from './an-attempt.ts';

const make = async () => createProtocol(await createMemoryStage());

describe('work.emit', () => {
  it("numbers an event's messages, and preserves large integers and empty values", async () => {
    const { stage, process } = await make();

    await process(anEvent(), async (_event, work) => {
      work.emit('first', { id: 9_123_456_789_654_321n, name: '', tags: [], meta: {}, none: null, zero: 0, no: false });
      work.emit('second', [1, 0.1], { group: 'acct-1' });
    });

    const rows = await stage.items('outbox');
    expect(rows.map(({ id, topic, payload, group }) => ({ id, topic, payload, group }))).toEqual([
      {
        id: 'bazaar#evt_1#1',
        topic: 'first',
        payload: '{"id":9123456789654321,"name":"","tags":[],"meta":{},"none":null,"zero":0,"no":false}',
        group: undefined,
      },
      { id: 'bazaar#evt_1#2', topic: 'second', payload: '[1,0.1]', group: 'acct-1' },
    ]);
  });

  it.each<[string, (work: Work) => void, RegExp]>([
    ['undefined', (work) => work.emit('t', undefined as never), /payload is not JSON-serializable/],
    ['a blank topic', (work) => work.emit(' ', {}), /the topic must be a string/],
    ['a topic of 257 characters', (work) => work.emit('t'.repeat(257), {}), /the topic must be a string of 1 to 256/],
    ['a blank group', (work) => work.emit('t', {}, { group: '' }), /the group must be a string/],
  ])('parks the event for %s, with an error that names the argument', async (_case, use, message) => {
    const result = await outcomeOf(use);

    expect(result.outcome.kind).toBe('parked');
    expect(result.message).toMatch(message);
  });

  it('accepts a topic of 256 characters', async () => {
    expect((await outcomeOf((work) => work.emit('t'.repeat(256), {}))).outcome.kind).toBe('processed');
  });
});

describe('the result of a handler', () => {
  it('is stored on the inbox row', async () => {
    const { stage, process } = await make();

    await process(anEvent(), async () => ({ mailId: 'm-1', amount: 9_007_199_254_740_993n }));

    expect((await stage.items('inbox'))[0]).toMatchObject({
      result: { mailId: 'm-1', amount: 9_007_199_254_740_993n },
    });
  });

  it.each([['4,097 bytes', { a: 'x'.repeat(4096 - 4) }, /4097 bytes; at most 4096/]])(
    'parks the event if it has %s',
    async (_case, result, message) => {
      const { process } = await make();

      const outcome = await process(anEvent(), async () => result);

      expect(outcome).toMatchObject({
        kind: 'parked',
        reason: 'permanent',
        error: { message: expect.stringMatching(message) },
      });
    },
  );

  it('can have 4,096 bytes', async () => {
    const { process } = await make();

    expect((await process(anEvent(), async () => ({ a: 'x'.repeat(4096 - 5) }))).kind).toBe('processed');
  });
});

describe('work.objectKey', () => {
  it('is the same on every attempt and differs between events', async () => {
    const { process } = await make();
    const keys: string[] = [];
    const handle: Handler<never> = async (_event, work) => {
      keys.push(work.objectKey('receipt.pdf'));
      if (keys.length === 1) throw new Error('boom');
    };

    await process(anEvent(), handle);
    await process(anEvent(), handle);
    await process(anEvent({ eventId: 'evt_2' }), handle);

    expect(keys[0]).toBe(keys[1]);
    expect(keys[0]).toMatch(/^[0-9a-f]{32}\/receipt\.pdf$/);
    expect(keys[2]).not.toBe(keys[0]);
  });
});

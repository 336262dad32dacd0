import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { defineSources, type HmacOptions, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { lostResponse } from '../../support/protocol.ts';
import { createReceiver, EVENTS } from '../../support/receiver.ts';

describe.each(['queued', 'inline'] as const)(
  'a batch entry that equals one in an earlier batch (process: %s)',
  (process) => {
    async function start(id: HmacOptions['id']) {
      const state = { applied: 0, isBroken: false };
      const used = async () => {
        if (state.isBroken) throw new Permanent('broken');
        state.applied += 1;
      };
      const options = { header: 'x-signature', type: '$.type', batch: '$.events', redelivers: true } as const;
      const define = (id: HmacOptions['id']) =>
        defineSources({ s: { provider: hmac({ ...options, id }), process, on: { used } } });
      const sources = new Map(define(id));
      const receiver = await createReceiver(sources, { s: ['a'.repeat(32)] });
      return {
        ...receiver,
        state,
        deploy(next: HmacOptions['id']) {
          for (const [name, source] of define(next)) sources.set(name, source);
        },
        async deliver(...batchIds: readonly number[]) {
          for (const batchId of batchIds) {
            await receiver.sendSigned('s', { body: JSON.stringify({ batchId, events: [{ type: 'used' }] }) });
          }
          receiver.clock.advance(60_000);
          await receiver.workAll();
        },
        counts: () => [state.applied, ...receiver.parked().map(({ parked }) => parked?.reason)],
      };
    }

    it.each<[HmacOptions['id'], unknown[]]>([
      ['body-hash', [1, 'ambiguous-id']],
      [
        ['$.id', 'body-hash'],
        [1, 'ambiguous-id'],
      ],
      ['entry-hash', [1]],
      [['$.id', 'entry-hash'], [1]],
      ['batch-position', [2]],
      [['$.id', 'batch-position'], [2]],
    ])('with the id option %j results in this applied count and park reason: %j', async (id, expected) => {
      const { deliver, counts } = await start(id);

      await deliver(1, 1, 2);

      expect(counts()).toEqual(expected);
    });

    it('is applied once after an operator decides that it is new', async () => {
      const { deliver, counts, parked, queues } = await start('body-hash');
      await deliver(1, 2, 3);

      for (const envelope of parked())
        queues.put(EVENTS, encodeEnvelope({ ...envelope, wait: { ...envelope.wait, accepted: ['ambiguous-id'] } }));
      await deliver();
      await deliver(1, 2, 3);

      expect(counts()).toEqual([3, 'ambiguous-id', 'ambiguous-id']);
    });

    it('is also parked while the entry in the first batch is parked', async () => {
      const { deliver, parked, state } = await start('body-hash');
      state.isBroken = true;

      await deliver(1, 2);

      expect(parked()).toHaveLength(2);
    });

    it.each([
      ['batch-position', 2],
      ['entry-hash', 1],
    ] as const)(
      'is not applied again when its batch is redelivered after the id option has changed to %s',
      async (id, applied) => {
        const { deliver, counts, deploy } = await start('body-hash');
        await deliver(1);

        deploy(id);
        await deliver(1, 2);

        expect(counts()).toEqual([applied]);
      },
    );
  },
);

it('responds 503 if an entry that equals one in an earlier batch cannot be queued', async () => {
  const provider = hmac({ header: 'x-signature', type: '$.type', id: '$.id', batch: '$.events', redelivers: true });
  const sources = defineSources({ s: { provider, process: 'inline', on: { used: async () => {} } } });
  const receiver = await createReceiver(sources, { s: ['a'.repeat(32)] });
  const send = (batchId: number) =>
    receiver.sendSigned('s', { body: JSON.stringify({ batchId, events: [{ type: 'used' }] }) });
  await send(1);
  receiver.queues.before = () => {
    throw lostResponse();
  };

  expect((await send(2)).statusCode).toBe(503);
});

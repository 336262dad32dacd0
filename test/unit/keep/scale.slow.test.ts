import { expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { NO_MESSAGE, readDeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';

it.each([300, 3000])('dlq list reads each of %i items once, and at most 40 at a time', async (count) => {
  const k = await aKeeper();
  const parked = await k.deployment.parked();
  const body = { kind: 'inline', bytes: Buffer.alloc(4000, 'x') } as const;
  for (let n = 0; n < count; n += 1) {
    const envelope = { source: 'shop', eventId: `e${n}`, receivedAt: k.clock.now(), headers: {}, body };
    const message = { ...NO_MESSAGE, messageId: `m${n}`, body: encodeEnvelope({ ...envelope, types: ['paid'] }) };
    await parked.put(readDeadLetter('events', message));
  }
  const { get } = k.objects;
  let [reads, running, most] = [0, 0, 0];
  k.objects.get = (at) => {
    [reads, running, most] = [reads + 1, running + 1, Math.max(most, running + 1)];
    return get(at).finally(() => {
      running -= 1;
    });
  };

  const { printed } = await k.run('dlq list --json');

  expect([printed.length, reads, most]).toEqual([count, count, 40]);
});

import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, hours, onceConsumer, RetryLater, stripe } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../testing.ts';

const paid = (id: string) => ({ id, type: 'invoice.paid' });
const MINUTE = 60_000;

const sourcesWith = (handle: Handler) =>
  defineSources({ stripe: { provider: stripe(), retryFor: hours(20), on: { 'invoice.paid': handle } } });

describe('testReceiver', () => {
  it.each([
    [true, ['new', 'old']],
    [false, ['new']],
  ])('with earlyRetry %s processes %j within six minutes of a recovery', async (earlyRetry, expected) => {
    let isDown = true;
    const sources = sourcesWith(async () => {
      if (isDown) throw new Error('down');
    });
    await using receiver = await testReceiver({ sources, earlyRetry, redirectSdk: false });
    await receiver.send('stripe', paid('old'));
    await receiver.advance(35 * MINUTE);
    await receiver.send('stripe', paid('new'));

    isDown = false;
    const outcomes = [...(await receiver.advance(MINUTE)), ...(await receiver.advance(5 * MINUTE))];

    expect(outcomes.map(({ id }) => id)).toEqual(expected);
  });

  it.each([
    [true, ['new', 'old']],
    [false, ['new']],
  ])(
    'with earlyRetry %s consumes the messages of %j within six minutes of a recovery',
    async (earlyRetry, expected) => {
      let isDown = true;
      const consumed: unknown[] = [];
      const consumer = onceConsumer(
        async ({ payload }) => {
          if (isDown) throw new Error('down');
          consumed.push(payload);
        },
        { retryFor: hours(20) },
      );
      const sources = sourcesWith(async ({ id }, work) => void work.emit('mail', id));
      await using receiver = await testReceiver({ sources, consumer, earlyRetry, redirectSdk: false });
      await receiver.send('stripe', paid('old'));
      await receiver.advance(35 * MINUTE);
      await receiver.send('stripe', paid('new'));
      await receiver.advance(1000);

      isDown = false;
      await receiver.advance(6 * MINUTE);

      expect(consumed).toEqual(expected);
    },
  );

  it('runs two events that are due together in the order in which they were queued, although one has hopped', async () => {
    const waits = new Map([
      ['first', 1000],
      ['second', 400],
    ]);
    const sources = sourcesWith(async ({ id }) => {
      const wait = waits.get(id);
      if (waits.delete(id)) throw new RetryLater(wait ?? 1, 'not yet');
    });
    await using receiver = await testReceiver({ sources, redirectSdk: false });
    await receiver.send('stripe', paid('first'));
    await receiver.advance(10 * MINUTE);
    await receiver.send('stripe', paid('second'));

    expect((await receiver.drain()).map(({ id }) => id)).toEqual(['first', 'second']);
  });
});

/** During a deployment, the previous release's functions run beside the current ones on the same tables and queues. */
import { describe, expect, it } from 'vitest';
import { hours, type Work } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { addTo, twoReleases } from '../../support/releases/two-releases.ts';

/** An event and its message each call an API in a step and then add to a balance. The first `failures` attempts fail. */
async function aLedger(process: 'inline' | 'queued', failures: number) {
  const calls: string[] = [];
  const attempts = { event: 0, message: 0 };
  async function apply(name: keyof typeof attempts, work: Pick<Work, 'step' | 'write'>): Promise<void> {
    await work.step('call', async () => void calls.push(name));
    if (++attempts[name] <= failures) throw new Error('down');
    work.write(addTo(name, 1));
  }
  async function paid(_event: unknown, work: Work): Promise<void> {
    await apply('event', work);
    work.emit('receipt', {});
  }
  const stack = await twoReleases({
    sources: ({ defineSources, hmac }) => defineSources({ ledger: { provider: hmac(SHOP), on: { paid }, process } }),
    consumer: ({ onceConsumer }) => onceConsumer((_message, work) => apply('message', work)),
  });
  return {
    ...stack,
    async expectAppliedOnce(): Promise<void> {
      expect([await stack.balances(), calls]).toEqual([{ event: 1, message: 1 }, ['event', 'message']]);
      expect([stack.queued(), stack.parked(), stack.inQueue('outbox'), stack.inQueue('outboxDlq')].flat()).toEqual([]);
    },
  };
}

const PAYMENT = { id: 'e1', type: 'paid' };

describe.each([
  ['previous', 'current'],
  ['current', 'previous'],
] as const)('the %s release and then the %s one', (first, second) => {
  describe.each(['inline', 'queued'] as const)('with process: %s', (process) => {
    it('apply an event once if both receive it', async () => {
      const stack = await aLedger(process, 0);

      for (const release of [stack[first], stack[second]]) {
        expect(await release.deliver('ledger', PAYMENT)).toBeLessThan(300);
        await release.pass(1000);
      }

      await stack.expectAppliedOnce();
    });

    it("finish each other's failed event and message without repeating a step", async () => {
      const stack = await aLedger(process, 1);
      await stack[first].deliver('ledger', PAYMENT).then(stack[first].work);

      stack.clock.advance(hours(1));
      await stack[second].work().then(stack[second].consume);
      await stack[first].pass(hours(1));

      await stack.expectAppliedOnce();
    });
  });

  it('apply a message once if both receive a copy', async () => {
    const stack = await aLedger('inline', 0);
    await stack[first].deliver('ledger', PAYMENT).then(stack.dispatch);
    const { body, attributes } = stack.queues.messages(stack.urls.outbox)[0] ?? expect.fail();
    await stack[first].consume();

    stack.queues.put(stack.urls.outbox, body, attributes);
    await stack[second].consume();

    await stack.expectAppliedOnce();
  });
});

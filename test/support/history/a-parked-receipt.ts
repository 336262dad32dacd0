import { type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { aCorrectingMailer } from './a-mailer.ts';

export const ID = 'ledger#a1#1';
export const REPLAY = 'events replay ledger a1 --reason wrong --yes';
export const DISCARD = 'dlq discard --queue outbox --all --reason wrong --yes';
export const REDRIVE = 'dlq redrive --queue outbox --all';
export const PARK = 'events park ledger a1 --messages --reason wrong --yes';

/** The consumer has parked the receipt of `a1`, which has the wrong address. */
export async function aParkedReceipt(options: Parameters<typeof aCorrectingMailer>[0] = {}) {
  const m = await aCorrectingMailer(options);
  /** Deploys a handler that emits a receipt to each address. */
  function emitTo(...addresses: readonly string[]): void {
    const paid: Handler = async (_event, work) => {
      for (const to of addresses) work.emit('receipt', { to });
    };
    m.release(`to-${addresses.length}`, { on: { paid } });
  }
  async function run(line: string) {
    m.clock.advance(1000);
    return m.run(line);
  }
  emitTo('wrong');
  m.api.fail(() => new Permanent('down'));
  await m.payAs('cus_a', 'a1');
  await m.consume();
  return {
    ...m,
    run,
    emitTo,
    async replayTo(...addresses: readonly string[]): Promise<void> {
      emitTo(...addresses);
      await run(`${REPLAY} --reason at-${m.clock.now()}`);
      m.clock.advance(1000);
      await m.workAll();
    },
    /** The message's status in each command and in the console. */
    async statuses(): Promise<readonly unknown[]> {
      const text = async (line: string) => (await m.run(line)).printed.join('\n');
      return [
        ...new Set([
          /receipt: (\w+)/.exec(await text('events show ledger a1'))?.[1],
          /receipt: (\w+)/.exec(await text('events list'))?.[1] ?? 'emitted',
          /status +(\w+)/.exec(await text(`inbox show outbox: ${ID}`))?.[1],
          /^(\w+) .* outbox: /m.exec(await text('inbox list'))?.[1],
        ]),
      ];
    },
  };
}

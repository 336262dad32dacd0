/** Random histories of one message whose payload changes, and whose rows and dead letters expire. */
import { expect, it } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
import { type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { CONFIG } from '../../support/config.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { seededRandom } from '../../support/simulated-time.ts';

const SEEDS = Array.from({ length: 12 }, (_, n) => n + 1);
const PARK = 'events park --source ledger --messages --reason x --yes';
const DISCARD = 'dlq discard --queue outbox --all --reason x --yes';

it.each(SEEDS)('seed %i reuses no step of a discarded payload, and its message can be ended', async (seed) => {
  const m = await aMailer({ hasSteps: true });
  const random = seededRandom(seed);
  const trace: string[] = [];
  const reused: string[] = [];
  let payloads = 0;
  let discardedRenders = 0;
  let error: Error | undefined = new Permanent('down');

  m.api.before = async (to) => {
    const payload = m.api.attempted.at(-1);
    if (to !== payload && m.api.rendered.length === discardedRenders) reused.push(`${to} for ${payload}`);
    if (error !== undefined) throw error;
  };
  function deploy(to: string | undefined): void {
    const paid: Handler = async (_event, work) => void (to !== undefined && work.emit('receipt', { to }));
    m.release('any', { on: { paid } });
  }
  async function run(line: string): Promise<void> {
    m.clock.advance(1000);
    await m.run(line);
  }
  const status = async () => /status +(\w+)/.exec((await m.run('inbox show outbox: ledger#a1#1')).printed.join())?.[1];
  async function discard(line: string): Promise<void> {
    await run(line);
    if (['discarded', 'emitted'].includes((await status()) ?? '')) discardedRenders = m.api.rendered.length;
  }
  async function replay(to: string | undefined): Promise<void> {
    deploy(to);
    await run('events replay ledger a1 --reason x --yes');
  }
  const actions = Object.entries<() => unknown>({
    correct: () => replay(`payload ${++payloads}`),
    repeat: () => replay(`payload ${payloads}`),
    omit: () => replay(undefined),
    discard: () => discard(DISCARD),
    stop: () => discard(`${DISCARD} --stop-replays`),
    park: () => run(PARK),
    redrive: () => run('dlq redrive --queue outbox --id a1'),
    work: () => m.workAll(),
    consume: () => m.pass(6),
    'change the error': () => {
      error = error instanceof Permanent ? new Error('down') : new Permanent('down');
    },
    async 'wait 15 days'() {
      await m.pass(1);
      await m.passDays(15);
      for (const url of [CONFIG.outboxQueueUrl, CONFIG.outboxDlqUrl]) {
        for (const { id, sentAt } of m.queues.messages(url))
          if (m.clock.now() - sentAt >= days(14)) m.queues.delete(url, id);
      }
    },
  });
  deploy('payload 0');
  await m.payAs('cus_a', 'a1');
  await m.consume();

  for (let n = 0; n < 14; n += 1) {
    const [name = '', act] = actions[Math.floor(random() * actions.length)] ?? [];
    trace.push(name);
    m.clock.advance(1000);
    await act?.();
  }
  await m.workAll();
  await run(PARK);
  await discard(`${DISCARD} --stop-replays`);
  error = undefined;
  await m.pass(30);

  expect([reused, await status(), m.api.mailed], trace.join(', ')).toEqual([[], 'discarded', []]);
});

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { METRICS } from '../../lambda/contract.ts';
import { send, standardDelivery } from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

const SOURCES = `
  import { defineSources, onceConsumer, standardWebhooks } from 'oncehook';
  const on = { 'order.paid': async (_event, work) => work.emit('mail', {}) };
  export const sources = defineSources({ shop: { provider: standardWebhooks(), on } });
`;

/** Returns the emulator's warnings about the consumer, at its start and after two messages. */
async function warningsWith(consumer: string) {
  const folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const entry = join(folder, 'webhooks.ts');
  await writeFile(entry, SOURCES + consumer);
  const notices: string[] = [];
  const aws = await startTestAws({ entry, schedules: false, onNotice: ({ text }) => notices.push(text) });
  onTestFinished(aws.stop);
  const newWarnings = () => notices.splice(0).filter((text) => text.includes('consumer'));
  const atStart = newWarnings();

  for (const id of ['msg_1', 'msg_2']) {
    const seen = aws.logs.entries.length;
    await send(aws.apiUrl, 'shop', standardDelivery(aws.secrets['shop']?.[0] ?? '', id, 'order.paid', {}));
    await aws.logs.waitFor(({ n, fields }) => n > seen && fields?.[METRICS.outboxDispatched] !== undefined);
  }

  return { atStart, later: newWarnings() };
}

it('warns once, at the first message, that the entry module exports no consumer', async () => {
  expect(await warningsWith('')).toEqual({ atStart: [], later: [expect.stringContaining('exports no consumer')] });
});

it('does not warn if it exports one', async () => {
  expect(await warningsWith('export const consumer = onceConsumer(async () => {});')).toEqual({
    atStart: [],
    later: [],
  });
});

import { expect, it } from 'vitest';
import { OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import { defineSources, type Handler, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../support/cli/a-deployment.ts';
import { anEvent } from '../../support/events.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { createProtocol } from '../../support/protocol.ts';

async function aDeployment() {
  const scene = await anOperatorOfADeployment();
  async function run(...args: readonly string[]): Promise<string> {
    const operator = scene.operate();
    await operator.run(...args);
    return operator.printed.join('\n');
  }
  return { ...scene, run };
}

it('events list shows a parked message before the 14 that were consumed', async () => {
  const topic = 'receipt.requested';
  const paid: Handler<unknown> = async (_event, work) => {
    for (let n = 1; n <= 15; n += 1) work.emit(topic, { n });
  };
  const stack = await createTestSystem({ sources: defineSources({ app: { provider: hmac(SHOP), on: { paid } } }) });
  const protocol = createProtocol(stack.stage, { clock: stack.clock });
  await stack.deliver('evt_1', 'paid', {}, 'app');
  for (let n = 1; n <= 15; n += 1) {
    const message = anEvent({ source: OUTBOX_SOURCE, eventId: `app#evt_1#${n}`, types: [topic] });
    const consume = async () => (n < 15 ? undefined : Promise.reject(new Permanent('the mailbox is full')));
    await protocol.process(message, consume, { park: async () => {} });
  }

  expect((await stack.run('events list')).printed.at(-1)).toContain(
    `${topic}: parked  ${topic}: consumed (14 messages)`,
  );
});

it.each(['events', 'inbox'])('%s show prints all of a 900-character result', async (noun) => {
  const { protocol, run } = await aDeployment();
  const result = { note: 'x'.repeat(889) };
  await protocol.process(anEvent(), async () => result);

  expect(await run(noun, 'show', 'bazaar', 'evt_1')).toContain(JSON.stringify(result));
});

it.each([
  [400, 'x"}'],
  [401, 'xx…'],
])('inbox list ends a result of %i characters with %s', async (length, end) => {
  const { protocol, run } = await aDeployment();
  await protocol.process(anEvent(), async () => ({ note: 'x'.repeat(length - 11) }));

  expect((await run('inbox', 'list', '--all', '--yes')).slice(-3)).toBe(end);
});

it('doctor prints the command after a long pause reason, also in JSON', async () => {
  const { run } = await aDeployment();
  await run('pause', '--no-wait', '--reason', 'r'.repeat(300), '--by', 'b'.repeat(100));

  expect(await run('doctor', '--no-probes')).toMatch(/\(r{300}\)\. .*`npx oncehook resume --stack Oncehook-test`/);
  expect(await run('doctor', '--no-probes', '--json')).toMatch(
    /\(r{300}\)\. .*`npx oncehook resume --stack Oncehook-test`/,
  );
});

it.each([
  ['events list', 200],
  ['events show shop e1', 200],
  ['inbox list', 100],
  ['inbox show shop e1', 100],
  ['dlq list', 300],
])('%s marks a type and an error that were cut when they were stored, except in JSON', async (line, typeLength) => {
  const fail: Handler = async ({ id }) => {
    throw new Permanent('m'.repeat(id === 'e1' ? 301 : 298));
  };
  const stack = await createTestSystem({
    sources: defineSources({ shop: { provider: hmac(SHOP), on: { '*': fail } } }),
  });
  await stack.deliver('e1', 't'.repeat(300));
  await stack.deliver('e2', 'u'.repeat(98));
  const print = async (command: string) => (await stack.run(command)).printed.join('\n');

  expect(await print(line)).toContain(` ${'m'.repeat(300)}…`);
  expect(await print(line)).toMatch(new RegExp(`\\bt{${typeLength}}${typeLength < 300 ? '…' : '\\)'}`));
  expect(await print(line.replace('e1', 'e2'))).toMatch(/u{98}(?!…).* m{298}(?![m…])/s);
  expect(await print(`${line} --json`)).not.toContain('…');
});

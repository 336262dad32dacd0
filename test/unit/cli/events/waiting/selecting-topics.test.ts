import { describe, expect, it } from 'vitest';
import { type MessageHandler, onceConsumer } from '../../../../../lambda/oncehook.ts';
import { aMailer } from '../../../../support/history/a-mailer.ts';

/** The events `a` and `b` have each emitted `crm.copy` and `mail`. */
async function twoTopics(options = {}) {
  const m = await aMailer(options);
  m.release('two', {
    on: {
      async paid(_event, work) {
        for (const topic of ['crm.copy', 'mail']) work.emit(topic, { to: 'x' });
      },
    },
  });
  m.api.fail();
  for (const id of 'ab') await m.payAs(`cus_${id}`, id);
  await m.consume();
  const ids = async (line: string) => (await m.json(`events ${line} --messages --yes`)).map(({ id }) => id).toSorted();
  return { ...m, ids };
}

describe.each(['retry', 'park'])('events %s --messages', (command) => {
  it.each([
    ['--topic mail', ['ledger#a#2', 'ledger#b#2']],
    ['--topic crm.* --tag cus_b', ['ledger#b#1']],
    ['a --topic mail', ['ledger#a#2']],
    ['--type mail', []],
  ])('selects by %s', async (flags, expected) => {
    expect(await (await twoTopics()).ids(`${command} ${flags}`)).toEqual(expected);
  });

  it('explains an empty selection', async () => {
    const { run } = await twoTopics();

    expect(JSON.stringify(await run(`events ${command} --messages --type mail`))).toContain('use --topic');
    expect(JSON.stringify(await run(`events ${command} --messages --topic crm`))).toContain('crm.copy (2)');
  });

  it('refuses --topic for events', async () => {
    const { run } = await twoTopics();

    expect(await run(`events ${command} --all --topic mail --yes`)).toMatchObject({ code: 1 });
  });
});

it('parks and redrives a message that waits for a slot', async () => {
  const ran: string[] = [];
  const handle: MessageHandler = async ({ id }) => void ran.push(id);
  const consumer = onceConsumer({ mail: { rateLimit: { perSecond: 1 / 1200 }, handle }, 'crm.copy': async () => {} });
  const { ids, pass, run, inQueue } = await twoTopics({ consumer });

  expect(await ids('park --topic mail')).toEqual(['ledger#b#2']);
  await pass(6);
  expect(inQueue('outboxDlq')).toEqual(['ledger#b#2']);
  await run('dlq redrive --queue outbox --type mail --because operator');
  await pass(6);
  expect(ran).toEqual(['ledger#a#2']);
  await pass(40);

  expect(ran).toEqual(['ledger#a#2', 'ledger#b#2']);
});

import { describe, expect, it } from 'vitest';
import { Permanent, RetryLater } from '../../../../../lambda/oncehook.ts';
import { aMailer } from '../../../../support/history/a-mailer.ts';
import { isHistoryCall } from '../../../../support/history/test-system.ts';

/** Four payments, whose receipts are consumed, parked, failed and unattempted. */
async function fourReceipts(options = {}) {
  const m = await aMailer(options);
  for (const [id, error] of [['sent'], ['bounced', new Permanent('no')], ['failing', new Error('503')]] as const) {
    if (error !== undefined) m.api.fail(() => error);
    await m.pay(id);
    await m.consume();
  }
  await m.pay('new');
  return m;
}

const idsOf = (events: readonly { eventId: string }[]) => events.map(({ eventId }) => eventId);

describe('events list --message-status', () => {
  it('lists the events that have a message with that status, also with other filters', async () => {
    const { json } = await fourReceipts();
    const list = async (flags: string) => idsOf(await json(`events list --message-status ${flags}`));

    expect(await list('failed')).toEqual(['failing']);
    expect(await list('parked')).toEqual(['bounced']);
    expect(await list('consumed')).toEqual(['sent']);
    expect(await list('emitted')).toEqual(['new']);
    expect(await list('failed --tag cus_7')).toEqual(['failing']);
    expect(await list('failed --tag cus_8')).toEqual([]);
    expect(await list('failed --source shop')).toEqual([]);
  });

  it('is suggested if --status failed matches no event, but messages of the selected events are failing', async () => {
    const { run } = await fourReceipts();

    const { code, notes } = await run('events list --status failed --tag cus_7');

    expect([code, notes]).toEqual([0, expect.stringMatching(/1 failing outbox message\..* --message-status failed/)]);
    expect((await run('events list --status failed --tag cus_8')).notes).not.toContain('--message-status');
  });

  it('does not search history for a few failed messages', async () => {
    const { json, stage } = await fourReceipts();
    const calls: string[] = [];
    stage.intercept((call) => void (isHistoryCall(call) && calls.push(call.name)));

    expect(await json('events list --message-status failed')).toHaveLength(1);
    expect(calls).not.toContain('QueryCommand');

    await json('events list --message-status consumed');
    expect(calls).toContain('QueryCommand');
  });

  it('finds a message whose ID is too long for its key', async () => {
    const { json, api, pay, consume } = await aMailer();
    api.fail();
    await pay('x'.repeat(250));
    await consume();

    expect(await json('events list --message-status failed')).toHaveLength(1);
  });

  it('says so if nothing matches', async () => {
    const { run } = await fourReceipts();

    expect((await run('events list --message-status discarded')).notes).toContain('matches this message status');
  });

  it('says that it misses the messages of an event beyond the dedup window, and names the list that has them', async () => {
    const { run, passDays } = await fourReceipts();
    await passDays(16);

    const { printed, notes } = await run('events list --message-status parked');
    const [, command = ''] = /Not checked: .*dedup window.*npx oncehook (dlq list.*) --stack/.exec(notes) ?? [];

    expect(printed).toEqual([]);
    expect((await run(command)).printed.join()).toContain('ledger#bounced#1');
  });

  it.each([false, true])("is also the console's filter, with history off: %s", async (isOff) => {
    const { call } = await fourReceipts({ isOff });

    expect(idsOf((await call('events?messageStatus=failed')).events)).toEqual(['failing']);
    expect(idsOf((await call('events?messageStatus=failed&q=failing')).events)).toEqual(['failing']);
    expect(idsOf((await call('events?q=sent')).events)).toEqual(['sent']);
    expect((await call('events?messageStatus=failed&q=sent')).events).toEqual([]);
  });
});

describe('doctor', () => {
  const findingOf = async ({ run }: Awaited<ReturnType<typeof aMailer>>) =>
    (await run('doctor --no-probes')).printed.find((line) => line.includes('outbox messages'));

  it('warns of failing messages, although their events are processed', async () => {
    expect(await findingOf(await fourReceipts())).toMatch(
      /^warn .*1 message waiting.*Error: 503.*npx oncehook events list --message-status failed --stack/,
    );
  });

  it('does not warn of a message whose handler asked to wait', async () => {
    const m = await aMailer();
    m.api.fail(() => new RetryLater(60, 'no address yet'));
    await m.pay('e1');
    await m.consume();

    expect(await findingOf(m)).toMatch(/^ok .*1 message waiting/);
  });
});

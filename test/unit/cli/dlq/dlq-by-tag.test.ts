import { describe, expect, it } from 'vitest';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';

/** The receipts of `a1` for `cus_a` and `b1` for `cus_b` are parked. */
async function parkedReceipts() {
  const m = await aMailer();
  m.api.fail(() => new Permanent('bounced'));
  await m.payAs('cus_a', 'a1');
  await m.payAs('cus_b', 'b1');
  await m.consume();
  return m;
}

describe('dlq --tag', () => {
  it("selects the messages of one customer's events, behind any number of others", async () => {
    const { payAs, consume, json, inQueue } = await parkedReceipts();
    for (let n = 2; n < 22; n += 1) await payAs('cus_b', `b${n}`);
    await payAs('cus_a', 'a2');
    await consume();

    const discarded = await json('dlq discard --queue outbox --tag cus_a --reason request --yes');

    expect(discarded.map(({ id }) => id)).toEqual(['ledger#a1#1', 'ledger#a2#1']);
    expect(inQueue('outboxDlq')).toHaveLength(21);
  });

  it("points to the tag's waiting messages, and then to their queue, if it selects nothing", async () => {
    const { run, api, payAs, consume } = await aMailer();
    api.fail();
    await payAs('cus_a', 'a1');
    await payAs('cus_b', 'b1');
    await consume();
    const discard = async (queue: string) =>
      (await run(`dlq discard --queue ${queue} --tag cus_a --reason request --yes`)).notes;

    const [, park] = /1 waiting outbox message.* npx oncehook (.*)/.exec(await discard('outbox')) ?? [];
    await run(`${park} --yes`);

    expect(await discard('events')).toContain('1 parked outbox message. To select messages, add --queue outbox.');
    expect(await discard('outbox')).toContain('1 discarded');
    expect(await discard('outbox')).not.toContain('Left out');
  });

  it('does not say that nothing matches if it has left out messages that do', async () => {
    const { run, deliver } = await parkedReceipts();
    await deliver('e1', 'paid', { customer: 'cus_c' });
    const list = async (tag: string) => (await run(`dlq list --queue events --source ledger --tag ${tag}`)).notes;

    expect((await list('cus_a')).match(/Left out|Nothing matches/g)).toEqual(['Left out']);
    expect((await list('cus_c')).match(/Left out|Nothing matches/g)).toEqual(['Nothing matches']);
  });

  it('suggests retrying or parking only the events with the tag, and only if one is waiting', async () => {
    const { run, deliver } = await aMailer();
    await deliver('a1', 'failing', { customer: 'cus_a' });
    await deliver('b1', 'paid', { customer: 'cus_b' });

    expect((await run('dlq redrive --tag cus_a')).notes).toMatch(/events retry --tag cus_a .*events park --tag cus_a /);
    expect((await run('dlq redrive --tag cus_b')).notes).not.toContain('events park');
  });

  it('selects nothing for an unknown tag, and is refused without history', async () => {
    const [{ run }, without] = [await parkedReceipts(), await aMailer({ isOff: true })];

    expect(await run('dlq redrive --queue outbox --tag cus_x')).toMatchObject({
      printed: [],
      notes: expect.stringContaining('No event has this tag.'),
    });
    expect(await without.run('dlq list --tag cus_a')).toMatchObject({
      code: 1,
      notes: expect.stringContaining('is off'),
    });
  });
});

it('points to the other queues for an ID, unless its event is waiting for a retry', async () => {
  const { run, deliver } = await parkedReceipts();
  await deliver('waiting', 'failing');

  expect((await run('dlq show unknown --queue events')).notes).toContain('--queue outbox');
  expect((await run('dlq show waiting --queue events')).notes).not.toContain('--queue outbox');
});

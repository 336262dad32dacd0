/** What the commands and the console do with messages that only wait for a slot, which have an index value of their own. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { RetryLater } from '../../../lambda/oncehook.ts';
import { aTopicBacklog } from '../../support/history/a-topic-backlog.ts';

/** The message of `a` is consumed, and those of `b` and `c` wait for 10 and 20 minutes. */
async function twoWaiting() {
  const m = await aTopicBacklog(600_000);
  await m.emit('crm', 'abc');
  return m;
}

describe('a message that waits for a slot', () => {
  it.each([
    ['', ['b', 'c']],
    [' --tag cus_b', ['b']],
  ])('is found by events list --message-status failed%s', async (flags, expected) => {
    const { json } = await twoWaiting();

    const events = await json(`events list --message-status failed${flags}`);

    expect(events.map(({ eventId }) => eventId).toSorted()).toEqual(expected);
  });

  it('is listed by inbox list, after the failures', async () => {
    const { emit, run } = await twoWaiting();
    await emit('ship', 'd');

    const { printed } = await run('inbox list --source outbox: --status failed');

    expect(printed.slice(1).map((line) => /\((\w+)\)/.exec(line)?.[1])).toEqual(['ship', 'crm', 'crm']);
  });

  it.each(['events list --status failed', 'events retry --all --yes'])(
    'is not noted as failing by %s',
    async (line) => {
      const { emit, run } = await twoWaiting();
      await emit('ship', 'd');

      expect(JSON.stringify(await run(line))).toMatch(/Left out: 1 \w+ outbox message/);
    },
  );

  it("is counted and listed by the console's API, which offers to park it but not to retry it", async () => {
    const { call } = await twoWaiting();

    expect((await call('waiting')).messages).toMatchObject({ count: 2, latestError: { name: 'RetryLater' } });
    expect((await call('events?messageStatus=failed')).events).toHaveLength(2);
    expect((await call('waiting-messages/retry')).ids).toEqual([]);
    expect((await call('waiting-messages/park')).ids).toHaveLength(2);
  });

  it('is reported by a plain erasure', async () => {
    const { run } = await twoWaiting();

    const erased = await run('events erase --tag cus_b --reason request --yes');

    expect(erased.notes).toMatch(/waiting +ledger#b#1 \(crm\)/);
  });

  it('never runs after a complete erasure, and leaves the queue', async () => {
    const { run, pass, crm, inQueue } = await twoWaiting();

    expect(await run('events erase --tag cus_b --complete --reason request --yes')).toMatchObject({ code: 0 });
    await pass(25);

    expect([crm.copied, inQueue('outbox'), inQueue('outboxDlq')]).toEqual([['ledger#a#1', 'ledger#c#1'], [], []]);
  });
});

it('a topic that is stopped with RetryLater and parked resumes at its rate, with each message once', async () => {
  const { emit, run, pass, crm, inQueue } = await twoWaiting();
  crm.error = new RetryLater(300, 'crm is stopped');
  await run('events park --messages --topic crm --yes');
  await emit('crm', 'd');
  await pass(hours(1) / 60_000);
  expect([crm.copied, inQueue('outboxDlq').toSorted()]).toEqual([['ledger#a#1'], ['ledger#b#1', 'ledger#c#1']]);

  crm.error = undefined;
  await run('dlq redrive --queue outbox --type crm --because operator');
  await pass(9);
  expect(crm.copied.length).toBeLessThanOrEqual(2);
  await pass(40);

  expect([crm.copied.toSorted(), inQueue('outbox')]).toEqual([[...'abcd'].map((id) => `ledger#${id}#1`), []]);
});

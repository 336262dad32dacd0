import { describe, expect, it } from 'vitest';
import { aMailOutage } from '../../../support/history/a-mail-outage.ts';
import { mail } from '../../../support/history/a-mailer.ts';

describe('the console', () => {
  const WHO = { by: 'ada', reason: 'wrong amount' };

  it('parks the failed messages that match its filters, with the unattempted ones of their events', async () => {
    const { release, run, workAll, call, api, pass } = await aMailOutage();
    release('fixed', { on: { paid: mail('invoice') } });
    await run('events replay ledger a1 --reason wrong --yes');
    await workAll();

    const none = await call('waiting-messages/park?messageStatus=failed&source=shop');
    const { ids } = await call('waiting-messages/park?messageStatus=failed&release=fixed');
    const results = await call('park', { keys: [...ids, 'ledger#a1#3'], queue: 'outbox', ...WHO });
    api.recover();
    await pass(10);

    expect([none.ids, ids]).toEqual([[], ['ledger#a1#1', 'ledger#a1#2']]);
    expect(results).toMatchObject([{ ok: true }, { ok: true }, { ok: false }]);
    expect(api.sent).toEqual(['ledger#b1#1']);
  });

  it('records a discard, which events show prints with the last error', async () => {
    const { call, run } = await aMailOutage();
    const selection = { keys: ['ledger#a1#1'], queue: 'outbox', ...WHO };
    await call('park', selection);

    await call('discard', selection);

    const { printed } = await run('events show ledger a1');
    expect(printed.join('\n')).toMatch(/receipt: discarded .*\n +Discarded by ada: wrong amount\n +Error: 503/);
  });

  it("selects one tag's messages, and keeps the tag in its command", async () => {
    const { call } = await aMailOutage();

    expect(await call('waiting-messages/retry?messageStatus=failed&tag=cus_a')).toMatchObject({
      ids: ['ledger#a1#1'],
      commands: { retry: 'npx oncehook events retry --messages --tag cus_a' },
    });
  });

  it("parks a tag's messages also of an event that has had no attempt at any", async () => {
    const { call, payAs } = await aMailOutage();
    await payAs('cus_a', 'a2');

    const { ids } = await call('waiting-messages/park?messageStatus=failed&tag=cus_a');

    expect(ids.toSorted()).toEqual(['ledger#a1#1', 'ledger#a2#1']);
  });

  it.each([
    'waiting-messages/park?messageStatus=failed&release=fixed',
    'waiting-messages/retry?messageStatus=failed&status=cleared',
    'waiting-events?status=failed&release=fixed',
  ])('suggests no command for %s, because the command lacks that filter and would select more', async (path) => {
    const { call } = await aMailOutage();

    const selected = await call(path);

    expect([selected.isTruncated, selected.commands]).toEqual([false, undefined]);
  });

  it('retries only the messages that it was given, also without history', async () => {
    const { call, services } = await aMailOutage({ isOff: true });
    const isRequested = async (id: string) => (await services.inbox.read(`outbox:#${id}`))?.row.isRetryRequested;

    expect(await call('waiting-messages/retry')).toMatchObject({
      ids: ['ledger#a1#1', 'ledger#b1#1'],
      commands: { retry: 'npx oncehook events retry --messages --all' },
    });
    await call('retry', { keys: ['ledger#b1#1'], queue: 'outbox' });

    expect([await isRequested('ledger#a1#1'), await isRequested('ledger#b1#1')]).toEqual([undefined, true]);
  });

  it('refuses to park outbound webhooks', async () => {
    const { call, deployment } = await aMailOutage();
    Object.assign(deployment, { hasDeliveries: true });

    expect(await call('park', { keys: ['ledger#a1#1'], queue: 'outbox', ...WHO })).toContain('outbound webhooks');
  });
});

import { describe, expect, it } from 'vitest';
import { hours, plus, toIso } from '../../../../lambda/core/time.ts';
import { defineSources, hmac, onceConsumer, type Work } from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { aKeeper } from '../../../support/history/a-keeper.ts';

const ANSWERS = {
  timeout: () => Promise.reject(new Error('504')),
  failure: async () => ({ error: { statusCode: 401 } }),
  success: async () => 'shipped',
};

describe.each(['event', 'message'] as const)("the call of the %s's step", (caller) => {
  /** Delivers an order, whose step gets these answers, and then the last one again. */
  async function anOrder(...answers: readonly (keyof typeof ANSWERS)[]) {
    const requests: { readonly key: string; readonly at: number }[] = [];
    const ship = async (_: unknown, work: Pick<Work, 'step'>): Promise<void> =>
      void (await work.step<unknown>('ship', (key) => {
        requests.push({ key, at: k.clock.now() });
        return ANSWERS[answers[requests.length - 1] ?? answers.at(-1) ?? 'success']();
      }));
    const k = await aKeeper({ consumer: onceConsumer(ship, { retryFor: hours(1) }) });
    const paid = caller === 'event' ? ship : async (_: unknown, work: Work) => work.emit('ship', {});
    const provider = hmac({ ...SHOP, id: [['$.type', '$.id']] });
    k.deploySources(defineSources({ shop: { provider, retryFor: hours(1), on: { paid } } }));
    const startedAt = k.clock.now();
    await k.deliver('order-7').then(k.consume);
    const { key = '', at = 0 } = requests[0] ?? {};
    const first = plus(startedAt, at - startedAt);
    const call = { step: 'ship', key, firstCallAt: toIso(first), deadline: toIso(plus(first, hours(23.5))) };
    return { ...k, console: k.call, call, requests };
  }

  it('is shown by dlq list and dlq show before its deadline', async () => {
    const k = await anOrder('timeout');
    await k.pass(65).then(k.keep);
    const { key, firstCallAt, deadline } = k.call;
    const line = `  step ship may have acted: key ${key}, unconfirmed since ${firstCallAt}, deadline for a plain redrive ${deadline}`;

    expect(await k.json('dlq list')).toMatchObject([{ reason: 'retry-period-ended', openCalls: [k.call] }]);
    expect(await k.json('dlq show order-7')).toMatchObject([{ openCalls: [k.call] }]);
    for (const command of ['dlq list', 'dlq show order-7']) expect((await k.run(command)).printed).toContain(line);
  });

  it('is shown by inbox show after a discard', async () => {
    const k = await anOrder('timeout');
    await k.pass(65).then(k.keep);
    const [{ source, eventId }] = await k.json('inbox list');
    await k.run(`dlq discard --queue ${caller === 'event' ? 'events' : 'outbox'} --all --reason mistake --yes`);

    expect((await k.run(`inbox show ${source} ${eventId}`)).printed.join('\n')).toMatch(
      new RegExp(`discarded.*step ship may have acted: key ${k.call.key}`, 's'),
    );
  });

  it('is shown while it is still retried, and not once it has succeeded', async () => {
    const k = await anOrder('timeout', 'success');

    expect(JSON.stringify(await k.json('events list'))).toContain(JSON.stringify([k.call]));
    await k.pass(2);
    expect([k.requests.length, JSON.stringify(await k.json('events list'))]).toEqual([
      2,
      expect.not.stringContaining(k.call.key),
    ]);
  });

  it('has the deadline after which a plain redrive is refused', async () => {
    const k = await anOrder('timeout');
    await k.pass(65).then(k.keep);
    k.clock.advance(Date.parse(k.call.deadline) + 1 - k.clock.now());

    expect((await k.run('dlq redrive --id order-7 --yes')).notes).toContain('--process-unconfirmed');
    expect(await k.json('dlq list')).toMatchObject([{ openCalls: [k.call] }]);
  });

  it('is shown with the time of its first request if it later returned a failure', async () => {
    const k = await anOrder('timeout', 'failure');
    await k.pass(2).then(k.keep);

    expect(await k.json('dlq list')).toMatchObject([
      { reason: 'unconfirmed', openCalls: [{ ...k.call, failure: expect.stringContaining('401') }] },
    ]);
    expect((await k.run('dlq show order-7')).printed.join('\n')).toMatch(`401: key ${k.call.key}, unconfirmed since`);
  });

  it('is listed for the console', async () => {
    const k = await anOrder('timeout');
    await k.pass(65).then(k.keep);

    const listed = await k.console(caller === 'event' ? 'parked' : 'parked-messages?queue=outbox');

    expect(listed.events ?? listed.messages).toMatchObject([{ openCalls: [k.call] }]);
  });
});

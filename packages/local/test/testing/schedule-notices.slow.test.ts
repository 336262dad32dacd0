import { describe, expect, it, vi } from 'vitest';
import {
  defineSources,
  type EventRule,
  onceConsumer,
  Permanent,
  RetryLater,
  standardWebhooks,
} from '../../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../testing.ts';

type Rule = EventRule<{ readonly version: number }>;

const succeed = async (): Promise<void> => {};
const fail = async (): Promise<void> => {
  throw new Error('no account');
};
const notice = (subject: string) =>
  `testSchedules: ${subject} failed in every schedule that ran it: no account\nUnless you expect that, fix it, and assert in check that parked is empty.`;

describe('a passing testSchedules', () => {
  async function printedFor(paid: Rule, disputed: Rule, consume = succeed, maxAttempts = 2) {
    using warn = vi.spyOn(console, 'warn').mockReturnValue();
    const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid, disputed } } });

    const result = await testSchedules({
      receiver: () => testReceiver({ sources, consumer: onceConsumer(consume), maxAttempts }),
      events: ['paid', 'disputed'].map((type, version) => ({ source: 'shop', body: { type, version } })),
      calls: 'pause',
      check: () => true,
    });

    expect(Object.getOwnPropertyNames(result)).toEqual(['schedules', 'isSample']);
    return warn.mock.calls.map(([message]) => message);
  }

  it('says once that messages were left unconsumed', async () => {
    using warn = vi.spyOn(console, 'warn').mockReturnValue();
    const paid: Rule = { handle: async (_event, work) => work.emit('mail', {}) };
    const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });

    const result = await testSchedules({
      receiver: () => testReceiver({ sources }),
      events: [{ source: 'shop', body: { type: 'paid' } }],
      check: () => true,
    });

    expect(Object.getOwnPropertyNames(result)).toEqual(['schedules', 'isSample']);
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/left unconsumed \(mail\)\. If your entry module/)]]);
  });

  it('names a handler and a consumer that always fail', async () => {
    const printed = await printedFor({ handle: async (_event, work) => work.emit('mail', {}) }, { handle: fail }, fail);

    expect(printed.toSorted()).toEqual([
      notice('the consumer of mail'),
      notice('the handler of disputed in source shop'),
    ]);
  });

  it('names a failing handler whose event is superseded in some orders', async () => {
    const order: Rule['order'] = { resource: () => 'a', sequence: ({ body }) => body.version };
    const handle = () => Promise.reject(new Permanent('no account'));

    expect(await printedFor({ order, handle }, { order, handle: succeed })).toEqual([
      expect.stringContaining('superseded this one'),
      notice('the handler of paid in source shop'),
    ]);
  });

  it('names a handler that waits until its event is parked', async () => {
    const handle = () => Promise.reject(new RetryLater(86_400, 'no account'));

    expect(await printedFor({ handle }, { handle: succeed })).toEqual([notice('the handler of paid in source shop')]);
  });

  it('is silent about a handler whose retry succeeds', async () => {
    const failsOnce: Rule = { handle: (_event, work) => (work.attempt === 1 ? fail() : succeed()) };

    expect(await printedFor(failsOnce, { handle: succeed })).toEqual([]);
  });

  it.each([1, 5])('is silent about the crashes that it injected, with maxAttempts %i', async (maxAttempts) => {
    const calls: Rule = { handle: (_event, work) => work.step('call', succeed) };
    const catches: Rule = { handle: (_event, work) => work.step('call', succeed).catch(succeed) };

    expect(await printedFor(calls, catches, succeed, maxAttempts)).toEqual([]);
  });
});

import { describe, expect, it } from 'vitest';
import { defineSources, type EventRule, stripe, type WebhookEvent } from '../../../lambda/oncehook.ts';

const handle = async (): Promise<void> => {};
const define = (source: object, rule: object = {}) =>
  defineSources({ shop: { provider: stripe(), on: { '*': { handle, ...rule } }, ...source } }).get('shop');

describe('the rateLimit option', () => {
  it.each([
    [5, 'needs rateLimit to be an object, such as { perSecond: 10 }, got 5'],
    [() => 5, 'needs rateLimit to be an object'],
    [null, 'needs rateLimit to be an object'],
    [{}, 'rateLimit needs perSecond'],
    ...[0, -1, '5', Number.NaN, Number.POSITIVE_INFINITY, 1 / 86_401].map((perSecond): [object, string] => [
      { perSecond },
      'rateLimit needs perSecond to be a positive number',
    ]),
    [{ perSecond: 1, key: 'shop' }, 'rateLimit needs key to be a function'],
    [{ perSecond: 1, perMinute: 60 }, 'rateLimit does not support the option "perMinute"'],
  ])('rejects %o on a source and on a rule', (rateLimit, problem) => {
    expect(() => define({ rateLimit })).toThrow(`source "shop": ${problem}`);
    expect(() => define({}, { rateLimit })).toThrow(`event type "*": ${problem}`);
  });

  it('queues a source, and is rejected where an event cannot be queued', () => {
    const rateLimit = { perSecond: 1 / 86_400 };

    expect(define({ rateLimit })?.process).toBe('queued');
    expect(() => define({ rateLimit, process: 'inline' })).toThrow("Remove process: 'inline'");
    expect(() => define({ onFailure: 'ask-provider' }, { rateLimit })).toThrow('rateLimit cannot be combined');
  });

  it("types the event of a rule's key like its handler's", () => {
    const paid = async (_event: WebhookEvent<{ readonly customer: string }>): Promise<void> => {};
    const rule: EventRule<{ readonly customer: string }> = {
      handle: paid,
      rateLimit: { perSecond: 2, key: (event) => event.body.customer },
    };

    const sources = defineSources({ shop: { provider: stripe(), on: { 'invoice.paid': rule } } });

    expect(sources.get('shop')?.rules.get('invoice.paid')?.limit).toMatchObject({ perSecond: 2, rule: 'invoice.paid' });
  });
});

import { describe, expect, it } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
import { bodyOf, event, make } from '../../support/flows/a-receiver.ts';
import { sdkError } from '../../support/protocol.ts';

describe('a delivery', () => {
  it('is applied once, and both it and its duplicate get a 200', async () => {
    const receiver = await make();

    const first = await receiver.sendSigned('plain', { body: event('e1') });
    const second = await receiver.sendSigned('plain', { body: event('e1') });

    expect([first.statusCode, bodyOf(first)]).toEqual([200, { outcome: 'processed', eventId: 'e1' }]);
    expect([second.statusCode, bodyOf(second)]).toEqual([200, { outcome: 'duplicate', eventId: 'e1' }]);
    expect(second.headers['x-oncehook-outcome']).toBe('duplicate');
    expect(await receiver.stage.items('outbox')).toHaveLength(1);
  });

  it('is a duplicate even with a new signature and different headers', async () => {
    const receiver = await make();
    const body = event('in_1', { type: 'invoice.paid' });

    await receiver.sendSigned('stripe', { body, headers: { 'user-agent': 'one' } });
    receiver.clock.advance(120_000);
    const duplicate = await receiver.sendSigned('stripe', {
      body,
      headers: { 'user-agent': 'two', 'x-amzn-trace-id': 'Root=2' },
    });

    expect(bodyOf(duplicate)).toEqual({ outcome: 'duplicate', eventId: 'in_1' });
  });

  it('that is sent 46 times over 29 hours is applied once', async () => {
    const receiver = await make();
    const outcomes = new Map<unknown, number>();

    for (let n = 0; n < 46; n += 1) {
      const { outcome } = bodyOf(
        await receiver.sendSigned('stripe', {
          body: event('in_1', { type: 'invoice.paid', created: Date.UTC(2026, 11, 1) / 1000 }),
        }),
      ) as { outcome: string };
      outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
      receiver.clock.advance((29 * 3_600_000) / 46);
    }

    expect(Object.fromEntries(outcomes)).toEqual({ processed: 1, duplicate: 45 });
    expect((await receiver.stage.items('inbox'))[0]).toMatchObject({
      expiresAt: (Date.UTC(2026, 11, 1) + days(14)) / 1000,
    });
  });

  it('of a type without a handler is acknowledged, and nothing is stored', async () => {
    const receiver = await make();

    const response = await receiver.sendSigned('plain', { body: event('e1', { type: 'user.foo.v9' }) });

    expect([response.statusCode, bodyOf(response)]).toEqual([200, { outcome: 'ignored', eventId: 'e1' }]);
    expect(receiver.stage.calls).toEqual([]);
  });

  it("whose handler fails gets a 500 without error details under onFailure: 'ask-provider'", async () => {
    const receiver = await make();

    const response = await receiver.sendSigned('asking', { body: event('e1', { type: 'fail' }) });

    expect([response.statusCode, bodyOf(response)]).toEqual([500, { outcome: 'failed', eventId: 'e1' }]);
    expect(receiver.outcomes).toMatchObject([{ kind: 'failed', error: { message: 'boom' } }]);
  });

  it('is queued, not rejected as unauthenticated, if DynamoDB reports an InvalidSignatureException', async () => {
    const receiver = await make();
    receiver.stage.intercept(() => ({ before: sdkError('InvalidSignatureException') }));

    expect(bodyOf(await receiver.sendSigned('plain', { body: event('e1') }))).toMatchObject({ outcome: 'queued' });
  });

  it('gets an empty response if the provider expects a 204', async () => {
    const receiver = await make();

    const response = await receiver.sendSigned('quiet', { body: event('e1') });

    expect([response.statusCode, response.body, response.headers['x-oncehook-outcome']]).toEqual([
      204,
      '',
      'processed',
    ]);
  });
});

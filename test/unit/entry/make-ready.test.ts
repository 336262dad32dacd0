import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { rehearseDelivery } from '../../../lambda/entry/rehearse.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { CONFIG } from '../../support/config.ts';
import { event, make, outage } from '../../support/flows/a-receiver.ts';
import { createReceiver } from '../../support/receiver.ts';

describe('before its first delivery, a receiver', () => {
  it('reads the secrets and the key record, and adds its keys', async () => {
    const receiver = await make();
    await receiver.makeReady();

    expect(receiver.secretReads()).toBe(1);
    expect(receiver.stage.calls.map(({ name }) => name)).toEqual(['GetItemCommand', 'UpdateItemCommand']);

    await receiver.sendSigned('plain', { body: event('e1') });
    expect(receiver.secretReads()).toBe(1);
  });

  it('ignores errors from Secrets Manager and DynamoDB, and the delivery still succeeds', async () => {
    const receiver = await make();
    const { secretText } = receiver;
    receiver.secretText = outage;
    receiver.stage.intercept(() => ({ before: new Error('DynamoDB is away') }));
    await receiver.makeReady();
    receiver.secretText = secretText;
    receiver.stage.intercept(undefined);

    expect(await receiver.sendSigned('plain', { body: event('e1') })).toMatchObject({ statusCode: 200 });
  });

  it.each(['DynamoDB', 'Secrets Manager', 'rehearsal'])(
    'waits at most half a second for a stalled %s',
    async (service) => {
      const receiver = await make();
      const never = new Promise<void>(() => {});
      if (service === 'DynamoDB') receiver.stage.intercept(() => ({ wait: never }));
      if (service === 'Secrets Manager') receiver.secretDelay = never;
      vi.useFakeTimers();
      onTestFinished(() => void vi.useRealTimers());
      const ready = vi.fn();

      void receiver.makeReady(() => service === 'rehearsal' && never).then(ready);
      await vi.advanceTimersByTimeAsync(500);
      expect(ready).toHaveBeenCalled();

      receiver.stage.intercept(undefined);
      receiver.secretDelay = undefined;
      await vi.advanceTimersByTimeAsync(3000);
      expect(await receiver.sendSigned('plain', { body: event('e1') })).toMatchObject({ statusCode: 200 });
    },
  );

  it.each([
    [
      'throws',
      () => {
        throw outage;
      },
    ],
    ['rejects', () => Promise.reject(outage)],
  ])('ignores a rehearsal that %s', async (_, rehearse) => {
    const receiver = await make();

    await receiver.makeReady(rehearse);

    expect(await receiver.sendSigned('plain', { body: event('e1') })).toMatchObject({ statusCode: 200 });
  });

  it("rehearses without its own clients, log or handlers, and then applies a real event with the made-up one's names", async () => {
    const handle = vi.fn(async () => {});
    const provider = hmac({ header: 'x-signature', id: '$.id', redelivers: true });
    const sources = defineSources({ rehearsal: { provider, on: { '*': handle } } });
    const receiver = await createReceiver(sources, { rehearsal: ['a secret of the test'] });
    let response: unknown;

    await receiver.makeReady(async (isInline) => {
      response = await rehearseDelivery(createReceiveFunction, CONFIG, undefined, isInline);
    });

    expect(response).toMatchObject({ statusCode: 200, body: expect.stringContaining('processed') });
    const ofRecord = { input: { Key: { id: { S: 'rate:#keys' } } } };
    expect([receiver.secretReads(), receiver.stage.calls]).toMatchObject([1, [ofRecord]]);
    expect([handle.mock.calls, receiver.outcomes]).toEqual([[], []]);

    await receiver.sendSigned('rehearsal', { body: '{"id":"rehearsal"}' });
    expect([handle.mock.calls.length, receiver.outcomes]).toMatchObject([1, [{ kind: 'processed' }]]);
  });

  it('uses only the key record in DynamoDB if every source is queued', async () => {
    const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
    const receiver = await createReceiver(
      defineSources({ shop: { provider, process: 'queued', on: { paid: async () => {} } } }),
      { shop: ['a secret of the test'] },
    );
    await receiver.makeReady();

    const ofRecord = { input: { Key: { id: { S: 'rate:#keys' } } } };
    expect([receiver.secretReads(), receiver.stage.calls]).toMatchObject([1, [ofRecord, ofRecord]]);
  });
});

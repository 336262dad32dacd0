import { createHmac } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { asyncScheme, hmac } from '../../../lambda/oncehook.ts';
import { bodyOf, event, make, SHOP } from '../../support/flows/a-receiver.ts';
import { makeTenantReceiver } from '../extensions/tenants/a-tenant-receiver.ts';

describe('a compressed body', () => {
  const json = Buffer.from(event('evt_9'));
  const zipped = gzipSync(json);
  const headers = { 'content-encoding': 'gzip' };
  const signed = (bytes: Uint8Array) => ({
    ...headers,
    'x-signature': `sha256=${createHmac('sha256', 'test-secret-1').update(bytes).digest('hex')}`,
  });

  it.each([
    ['plain', zipped, 200],
    ['plain', json, 401],
    ['inflated', json, 200],
    ['inflated', zipped, 401],
  ])(
    'is verified over the compressed or the inflated bytes, as source %s is configured',
    async (source, over, status) => {
      const receiver = await make();

      expect((await receiver.send(source, { body: zipped, headers: signed(over) })).statusCode).toBe(status);
    },
  );

  it('without an event ID is identified by its signed bytes, regardless of the compression level', async () => {
    const receiver = await make();
    const unnamed = Buffer.from('{"type":"note"}');
    const send = (level: number) =>
      receiver.send('inflated', { body: gzipSync(unnamed, { level }), headers: signed(unnamed) });

    const responses = [await send(0), await send(9)];

    const eventId = `body_${sha256Hex(unnamed)}`;
    expect(responses.map(bodyOf)).toEqual([
      { outcome: 'processed', eventId },
      { outcome: 'duplicate', eventId },
    ]);
  });

  it.each(['plain', 'inflated'])('that inflates past the size limit gets a 413 from source %s', async (source) => {
    const receiver = await make();
    const bomb = gzipSync(Buffer.alloc(500_000));

    const response = await receiver.send(source, { body: bomb, headers: signed(bomb) });

    expect(response.statusCode).toBe(413);
    expect(receiver.stage.calls).toEqual([]);
  });

  it.each([
    [1000, 200],
    [1001, 413],
  ])('of %d inflated bytes gets status %d', async (size, status) => {
    const receiver = await make();
    const body = gzipSync(event('e1', { pad: 'x'.repeat(size - Buffer.byteLength(event('e1', { pad: '' }))) }));

    expect((await receiver.sendSigned('plain', { body, headers })).statusCode).toBe(status);
  });

  it.each(['br', 'gzip, gzip', 'constructor', '__proto__', 'hasOwnProperty', 'tostring'])(
    'with the unknown encoding %s gets a 415 before any secret is read',
    async (encoding) => {
      const receiver = await make();

      const response = await receiver.sendSigned('plain', {
        body: event('e1'),
        headers: { 'content-encoding': encoding },
      });

      expect([response.statusCode, bodyOf(response), receiver.secretReads()]).toEqual([
        415,
        { outcome: 'unknown-encoding' },
        0,
      ]);
    },
  );

  it('is inflated even if a custom verifier removes its Content-Encoding', async () => {
    const scheme = asyncScheme({
      async verify({ request }) {
        Reflect.deleteProperty(request.headers, 'content-encoding');
        return { kind: 'verified', secretIndex: 0 };
      },
    });
    const { receiver } = await makeTenantReceiver({ provider: { ...hmac(SHOP), scheme } });

    const response = await receiver.send('shop/acme', { body: zipped, headers });

    expect(bodyOf(response)).toEqual({ outcome: 'processed', eventId: 'evt_9' });
  });

  it('that is not valid gzip gets a 400', async () => {
    const receiver = await make();

    expect((await receiver.sendSigned('plain', { body: event('e1'), headers })).statusCode).toBe(400);
  });
});

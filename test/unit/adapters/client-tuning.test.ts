import { createHmac } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { DynamoDBClient, type DynamoDBClientConfig } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { collectWithin, OneShotSha256 } from '../../../lambda/adapters/client-tuning.ts';

it("signs a request exactly as the SDK's own hash does", async () => {
  const sign = async (config: DynamoDBClientConfig) => {
    const credentials = { accessKeyId: 'test', secretAccessKey: 'test', sessionToken: 'test' };
    const signer = await new DynamoDBClient({ region: 'us-east-1', credentials, ...config }).config.signer();
    const body = Buffer.from('..{"name":"é😀"}').subarray(2);
    const request = { method: 'POST', protocol: 'https:', hostname: '127.0.0.1', path: '/', headers: {}, body };
    return (await signer.sign(request, { signingDate: new Date(0) })).headers;
  };

  expect(await sign({ sha256: OneShotSha256 })).toEqual(await sign({}));
});

it('computes the right HMAC when the key or the data repeats, even if a caller has changed an earlier result', async () => {
  for (const [key = '', data = ''] of ['ax', 'ax', 'ay', 'by', 'ax']) {
    const sha256 = new OneShotSha256(key);
    sha256.update(data);

    const digest = await sha256.digest();

    expect(digest).toEqual(createHmac('sha256', key).update(data).digest());
    digest.fill(0);
  }
});

it('collects a response that arrives in chunks', async () => {
  expect(await collectWithin(60_000)(Readable.from([Buffer.of(1), Buffer.of(2)]))).toEqual(Uint8Array.of(1, 2));
});

it('rejects a response that stalls or is closed after its headers', async () => {
  await expect(collectWithin(0)(new PassThrough())).rejects.toMatchObject({ name: 'TimeoutError' });
  await expect(collectWithin(60_000)(new PassThrough().destroy())).rejects.toThrow('closed');
});

/** The compressed delivery, through the local emulator's HTTP API to the real receive function. */
import { expect, it, onTestFinished } from 'vitest';
import { defineSources, type Handler, stripe } from '../../../../lambda/oncehook.ts';
import { startHttpFront } from '../../../../packages/local/services/http-api/http-front.ts';
import { createReceiver } from '../../../support/receiver.ts';
import { checkCompression } from '../../../tools/verify-aws/checks/compression.ts';
import { createProvider } from '../../../tools/verify-aws/provider.ts';
import { manualWaits } from './fake-aws.ts';

/** @param change What the API does differently from the emulator. */
async function checkOn(change: (event: { body: string }) => object) {
  const waits = manualWaits();
  const provider = createProvider(waits, new AbortController().signal);
  const credited: unknown[] = [];
  const credit: Handler = async ({ body }) => void credited.push(Object(body).amount);
  const sources = defineSources({ inline: { provider: stripe({ mode: 'test' }), on: { credit } } });
  const receiver = await createReceiver(sources, { inline: [provider.secret] });
  receiver.clock.advance(Date.now() - receiver.clock.now());
  const front = await startHttpFront(0, async (_name, text) => {
    const event = JSON.parse(text);
    const response = await receiver.send('inline', { body: '', event: { ...event, ...change(event) } });
    return { kind: 'returned', payload: JSON.stringify(response) };
  });
  onTestFinished(() => front.close());
  const routes = [{ key: 'ANY /webhooks/{source}', target: { functionName: 'receive', timeoutMs: 30_000 } }];
  front.replace({ apiId: 'api', accountId: '111122223333', stage: '$default', routes });

  const expectBalance = async (_account: string, amount: number) => {
    expect(credited).toEqual([amount]);
    return {};
  };
  const detail = await checkCompression({ provider, waits, url: () => `${front.url}/webhooks/inline`, expectBalance });
  return { detail, credited };
}

it('reports that the body was applied if it arrives as base64', async () => {
  expect(await checkOn(() => ({}))).toEqual({ detail: expect.stringContaining('arrived unchanged'), credited: [100] });
});

it('reports the 401, and does not fail, if the body arrives as text', async () => {
  const result = await checkOn(({ body }) => ({
    body: Buffer.from(body, 'base64').toString(),
    isBase64Encoded: false,
  }));

  expect(result).toEqual({ detail: expect.stringMatching(/NOT accepted\. It got 401 .* unchanged/), credited: [] });
});

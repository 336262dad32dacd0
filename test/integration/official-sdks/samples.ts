/** Each SDK that parses events must accept every sample of its preset: from `oncehook send`, and forwarded by `testReceiver`. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { prepareDelivery } from '../../../cli/send/prepare-delivery.ts';
import { samplesOf } from '../../../cli/send/samples-of.ts';
import { requireSignable } from '../../../cli/send/signable-source.ts';
import { signsUrl } from '../../../lambda/authoring/source-conflicts.ts';
import { toEpochSeconds } from '../../../lambda/core/time.ts';
import { chooseScheme } from '../../../lambda/extensions/forward/choose-scheme.ts';
import { type AnyPreset, defineSources, forward } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';
import { startRoute } from '../../support/route-server.ts';
import { NOW, PUBLIC_URL, sourceOf } from './ours.ts';
import { PARSERS, type Parser, type RouteInput, SECRET } from './parsers.ts';

async function asSent(preset: AnyPreset, type: string): Promise<RouteInput> {
  const source = requireSignable(sourceOf(preset));
  const uuid = randomUUID();
  const { id, body, headers } = await prepareDelivery({ source, type, id: undefined, file: undefined, now: NOW, uuid });
  const secret = preset.scheme.secret.encoding === 'hex' ? SECRET.replace('whsec_', '') : SECRET;
  const signed = source.signer.sign(secret, { id, timestamp: toEpochSeconds(NOW), body, url: PUBLIC_URL });
  return { text: Buffer.from(signed.body).toString(), headers: { ...headers, ...signed.headers }, url: PUBLIC_URL };
}

/**
 * Forwards a sample and returns the request that the route receives. Only the sample's body is reused; `testReceiver`
 * generates the headers.
 */
async function asForwarded(provider: AnyPreset, type: string, { text }: RouteInput): Promise<RouteInput> {
  const route = await startRoute();
  const on = { '*': forward(route.url, { secret: 'app' }) };
  const sources = defineSources({ judged: { provider, on, ...(signsUrl(provider) && { publicUrl: PUBLIC_URL }) } });
  const receiver = await testReceiver({ sources, secrets: { app: SECRET } });
  await receiver.send('judged', text, { type });
  await receiver.drain();
  await Promise.all([receiver.close(), route.close()]);
  const [request] = route.requests;
  assert.ok(request, 'nothing was forwarded');
  return { text: request.body.toString(), headers: request.headers, url: route.url };
}

async function checkSample({ preset, typeOf }: Parser, type: string): Promise<void> {
  const sent = await asSent(preset, type);
  const isForwardable = !('obstacle' in chooseScheme(preset, 'provider'));
  for (const input of [sent, ...(isForwardable ? [await asForwarded(preset, type, sent)] : [])]) {
    const read = String(await typeOf(input));
    // Also accept a more specific type, because a sample type such as Linear's `Issue` covers all of its actions.
    assert.ok(read === type || read.startsWith(`${type}.`), `it read the type ${read}`);
  }
}

/** Needs `Date` to be mocked at `NOW`. Returns a summary, or throws with every rejected sample. */
export async function checkSamples(): Promise<string> {
  const problems: string[] = [];
  let count = 0;
  for (const parser of PARSERS) {
    const types = Object.keys((await samplesOf(parser.preset)).types);
    assert.notDeepEqual(types, [], `${parser.preset.name} has no samples`);
    count += types.length;
    for (const type of types) {
      await checkSample(parser, type).catch((error: unknown) =>
        problems.push(`${parser.sdk} rejects ${type}: ${error}`),
      );
    }
  }
  assert.deepEqual(problems, []);
  return `Samples: ${new Set(PARSERS.map(({ sdk }) => sdk)).size} SDKs parse all ${count} samples of their presets.`;
}

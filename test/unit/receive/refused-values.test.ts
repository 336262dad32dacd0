/** A guard can be wrong about its provider, so a correctly signed delivery that it refuses must fire an alarm. */
import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../../lambda/adapters/telemetry/telemetry.ts';
import { METRICS } from '../../../lambda/contract.ts';
import { asyncScheme, defineSources, standardWebhooks } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createReceiver } from '../../support/receiver.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const KEY = Buffer.alloc(24, 7);
const NOW = String(T0 / 1000);
const body = '{"type":"paid"}';
const written = collectWrittenLines();

/** Returns the response's status, and the rejection's log line. */
async function deliver(id: string, timestamp: string, key = KEY) {
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid: async () => {} } } });
  const secrets = { shop: [`whsec_${KEY.toString('base64')}`] };
  const h = await createReceiver(sources, secrets, undefined, undefined, { telemetry: createTelemetry('Test') });
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  const headers = { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': `v1,${signature}` };
  const { statusCode } = await h.send('shop', { body, headers });
  return { statusCode, line: JSON.parse(written.at(-1) ?? '{}') };
}

describe.each([
  ['an ID with a dot', 'msg.1', NOW, 'bad_id'],
  ['an ID with a comma', 'msg,1', NOW, 'repeated_header'],
  ['a timestamp with a fraction', 'msg_1', `${NOW}.5`, 'bad_timestamp'],
])('%s', (_name, id, timestamp, reason) => {
  it('counts as SignedButRejected if the signature is correct', async () => {
    expect(await deliver(id, timestamp)).toMatchObject({
      statusCode: 401,
      line: { reason, [METRICS.signedButRejected]: 1 },
    });
  });

  it('counts only as WrongSignature if the signature is wrong', async () => {
    const { line } = await deliver(id, timestamp, Buffer.alloc(24));

    expect(line).toMatchObject({ reason, [METRICS.wrongSignature]: 1 });
    expect(line).not.toHaveProperty(METRICS.signedButRejected);
  });
});

it.each([
  [true, 1],
  [undefined, undefined],
])("a user's verifier that rejects with isSigned: %s adds %s to SignedButRejected", async (isSigned, count) => {
  const scheme = asyncScheme({ verify: async () => ({ kind: 'rejected', reason: 'timestamp_too_old', isSigned }) });
  const sources = defineSources({
    shop: { provider: { ...standardWebhooks(), scheme }, on: { paid: async () => {} } },
  });
  const secrets = { shop: ['a secret of some length'] };
  const h = await createReceiver(sources, secrets, undefined, undefined, { telemetry: createTelemetry('Test') });

  const { statusCode } = await h.send('shop', { body });

  expect([statusCode, JSON.parse(written.at(-1) ?? '{}')[METRICS.signedButRejected]]).toEqual([401, count]);
});

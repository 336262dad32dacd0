// Mercado Pago signs only the body's `data.id`, a request ID and a timestamp. Use only `data.id` in your handler, and
// fetch the resource from Mercado Pago. The timestamp can be in seconds or milliseconds, so this needs a verifier.
// `oncehook send` cannot sign for this preset, so test your handlers with `testReceiver`.
import { createHmac, timingSafeEqual } from 'node:crypto';
import { definePreset } from 'oncehook';

function readResourceId(body: Uint8Array): string | undefined {
  try {
    const { id } = JSON.parse(Buffer.from(body).toString()).data;
    return Number.isSafeInteger(id) || (typeof id === 'string' && !id.includes(';')) ? String(id) : undefined;
  } catch {
    return undefined;
  }
}

export const mercadoPago = definePreset({
  name: 'mercado-pago',
  scheme: {
    kind: 'code',
    requires: ['x-signature', 'x-request-id'],
    secret: { encoding: 'utf8', minKeyBytes: 16 },
    verify({ request: { headers, body }, secrets, now, toleranceSeconds = 300 }) {
      const pairs = new URLSearchParams(headers['x-signature']?.replaceAll(/,\s*/g, '&'));
      const [ts, v1] = [pairs.get('ts') ?? '', pairs.get('v1') ?? ''];
      if (!/^\d+$/.test(ts) || !/^[0-9a-f]{64}$/.test(v1)) return { kind: 'rejected', reason: 'malformed_signature' };
      const id = readResourceId(body);
      if (id === undefined) return { kind: 'rejected', reason: 'missing_field' };

      // Mercado Pago's SDKs disagree on whether the ID is signed in lower case.
      const texts = [id, id.toLowerCase()].map((each) => `id:${each};request-id:${headers['x-request-id']};ts:${ts};`);
      const secretIndex = secrets.findIndex((secret) =>
        texts.some((text) => timingSafeEqual(createHmac('sha256', secret).update(text).digest(), Buffer.from(v1, 'hex'))),
      );
      if (secretIndex < 0) return { kind: 'rejected', reason: 'signature_mismatch' };

      // isSigned fires an alarm, because a real event may be lost.
      const ageSeconds = (now - Number(ts) * (ts.length === 13 ? 1 : 1000)) / 1000;
      if (ageSeconds > toleranceSeconds) return { kind: 'rejected', reason: 'timestamp_too_old', isSigned: true };
      if (-ageSeconds > toleranceSeconds) return { kind: 'rejected', reason: 'timestamp_too_new', isSigned: true };
      return { kind: 'verified', secretIndex };
    },
  },
  // The body's own ID is not signed, so every delivery is an event, and the handler fetches the resource.
  id: [],
  unnamed: 'delivery',
  type: [[{ json: ['type'] }]],
  retryHorizonHours: 24,
  redelivers: true,
});

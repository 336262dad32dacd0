// Wise signs the body with RSA, so the source's secret is Wise's public key: `npx oncehook secret set wise < wise.pem`.
// Wise signs for all its customers with that key, so have your handler check that the transfer is yours.
// `oncehook send` cannot sign for this preset, so test your handlers with `testReceiver`.
import { createPublicKey, verify } from 'node:crypto';
import { definePreset } from 'oncehook';

function readKey(pem: string) {
  try {
    return createPublicKey(pem);
  } catch {
    return undefined;
  }
}

export const wise = definePreset({
  name: 'wise',
  scheme: {
    kind: 'code',
    requires: ['x-signature-sha256'],
    secret: { encoding: 'utf8', minKeyBytes: 16 },
    privateKey: true, // Wise signs with a private key that you do not have, so `oncehook send` cannot sign for it.
    leavesBodyClosed: true, // `verify` does not parse the body, so bodies over 1 MiB are allowed.
    verify({ request, secrets }) {
      const keys = secrets.map(readKey).map((key) => (key?.asymmetricKeyType === 'rsa' ? key : undefined));
      if (keys.every((key) => key === undefined)) return { kind: 'rejected', reason: 'no_usable_secret' };
      const signature = Buffer.from(request.headers['x-signature-sha256'] ?? '', 'base64');
      const secretIndex = keys.findIndex((key) => key !== undefined && verify('sha256', request.body, key, signature));
      return secretIndex < 0 ? { kind: 'rejected', reason: 'signature_mismatch' } : { kind: 'verified', secretIndex };
    },
  },
  // The body has no event ID. This one identifies `transfers#state-change`; other types need their own fields.
  // The inner list joins its four fields into one ID.
  id: [
    [
      { json: ['event_type'] },
      { json: ['data', 'resource', 'id'] },
      { json: ['data', 'current_state'] },
      { json: ['data', 'occurred_at'] },
    ],
  ],
  uniqueIds: true,
  type: [[{ json: ['event_type'] }]],
  deadlineSeconds: 5,
  retryHorizonHours: 14 * 24,
  redelivers: true,
});

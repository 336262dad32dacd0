// Replace the bundle ID and the app's Apple ID below.
// The source's secret is Apple's root certificate, from https://www.apple.com/certificateauthority/, in base64:
//   openssl base64 -A -in AppleRootCA-G3.cer
// For sandbox purchases, add a second source whose verifier uses Environment.SANDBOX. Never use XCODE or
// LOCAL_TESTING, which skip verification.
import { Environment, SignedDataVerifier, VerificationException, VerificationStatus } from '@apple/app-store-server-library';
import { asyncScheme, definePreset } from 'oncehook';

const verifiers: Record<string, SignedDataVerifier> = {}; // Each caches revocation checks.

export const appStore = definePreset({
  name: 'app-store',
  scheme: asyncScheme({
    secret: { encoding: 'base64', minKeyBytes: 16 },
    async verify({ request, secrets }) {
      const roots = secrets.map((root) => Buffer.from(root, 'base64'));
      const verifier = (verifiers[secrets.join()] ??=
        new SignedDataVerifier(roots, true, Environment.PRODUCTION, 'com.example.app', 1234567890));
      try {
        const { signedPayload } = JSON.parse(Buffer.from(request.body).toString());
        const notification = await verifier.verifyAndDecodeNotification(signedPayload);
        const signed = notification.data?.signedTransactionInfo;
        const transaction = signed && (await verifier.verifyAndDecodeTransaction(signed));
        return { kind: 'verified', secretIndex: 0, payload: { ...notification, transaction } };
      } catch (error) {
        if (error instanceof VerificationException && error.status === VerificationStatus.RETRYABLE_VERIFICATION_FAILURE) throw error;
        return { kind: 'rejected', reason: 'signature_mismatch' };
      }
    },
  }),
  id: [{ json: ['notificationUUID'] }],
  uniqueIds: true,
  type: [[{ json: ['notificationType'] }]],
  eventTime: { from: { json: ['signedDate'] }, unit: 'ms' },
  tags: [['transaction', 'appAccountToken'], ['transaction', 'originalTransactionId']],
  retryHorizonHours: 168,
  redelivers: true,
});

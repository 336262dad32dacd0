// Replace the audience and the package name below.
// Create an authenticated Pub/Sub push subscription, and store its service account's email address as the source's secret.
// Notifications for other apps on the topic are acknowledged and ignored. Rejecting them would make Pub/Sub redeliver
// them, and slow the whole subscription.
import { OAuth2Client } from 'google-auth-library';
import { asyncScheme, definePreset } from 'oncehook';

const google = new OAuth2Client();
const audience = 'https://hooks.example.com/webhooks/play';

export const googlePlay = definePreset({
  name: 'google-play',
  scheme: asyncScheme({
    requires: ['authorization'],
    async verify({ request, secrets }) {
      const { certs } = await google.getFederatedSignonCertsAsync(); // Outside try: failure means 503.
      try {
        const token = request.headers['authorization']?.replace('Bearer ', '') ?? '';
        const claims = (await google.verifySignedJwtWithCertsAsync(token, certs, audience, google.issuers)).getPayload();
        const secretIndex = claims?.email_verified ? secrets.indexOf(claims.email ?? '') : -1;
        const { messageId, data } = JSON.parse(Buffer.from(request.body).toString()).message;
        const notification = JSON.parse(Buffer.from(data, 'base64').toString());
        if (secretIndex < 0) return { kind: 'rejected', reason: 'unexpected_topic' };
        const type = Object.keys(notification).find((key) => key.endsWith('Notification'));
        const isOurs = notification.packageName === 'com.example.app';
        return { kind: 'verified', secretIndex, payload: { ...notification, messageId, type, isOurs } };
      } catch {
        return { kind: 'rejected', reason: 'signature_mismatch' };
      }
    },
  }),
  id: [{ json: ['messageId'] }],
  uniqueIds: true,
  type: [[{ json: ['type'] }]], // Such as subscriptionNotification.
  eventTime: { from: { json: ['eventTimeMillis'] }, unit: 'ms' },
  only: { json: ['isOurs'], is: true, ignore: true, otherwise: 'the notification is for another package' },
  tags: [['*', 'purchaseToken']],
  retryHorizonHours: 168,
  redelivers: true,
});

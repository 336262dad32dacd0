import type { CodeInput, CodeScheme, CodeVerification } from './engine/code-scheme.ts';
import { definePreset, optionsOf } from './engine/define-preset.ts';
import { isSameText, matchSecrets, rejected } from './engine/match-secrets.ts';
import type { NoOptions, ProviderPreset } from './engine/preset.ts';
import type { SecretFormat } from './engine/scheme.ts';

/**
 * Postmark: deliveries, bounces, opens, clicks, complaints, and inbound mail.
 *
 * - Nothing is signed. Postmark sends basic authentication where the webhook's URL names a user and a password
 *   (documented): the secret is `<user>:<password>`, and the URL at Postmark
 *   `https://<user>:<password>@…/webhooks/<source>`. It proves who sent, and nothing about the body.
 * - The type is `RecordType`; inbound mail has none and is `Inbound`.
 * - The id is `MessageID` with what tells its events apart: a bounce's own `ID`, or recipient and time
 *   (documented for `MessageID`, the others recalled, not confirmed). Each link of a mail has a click of its own
 *   (documented), and who scans mail follows them all in one second, so the link is in the name. What has none of these
 *   is named by its body.
 * - 200 is success; 403 would end the retries and is never answered. Inbound mail is sent again ten times over
 *   about 10.7 h (documented).
 * - An inbound mail with attachments may be larger than this receiver takes (recalled, not confirmed: 35 MB).
 *
 * @see https://postmarkapp.com/developer/webhooks/webhooks-overview
 * @see https://postmarkapp.com/developer/webhooks/click-webhook
 */
export function postmark(options: NoOptions = {}): ProviderPreset<CodeScheme> {
  const named = (...names: readonly string[]) => names.map((name) => ({ json: [name] }));
  optionsOf('postmark', options, {});
  const bounce = named('RecordType', 'MessageID', 'ID');
  const timed = (time: string) => named('RecordType', 'MessageID', 'Recipient', time);
  const [delivery, open, change] = [timed('DeliveredAt'), timed('ReceivedAt'), timed('ChangedAt')];
  return definePreset({
    name: 'postmark',
    scheme: { kind: 'code', requires: [HEADER], leavesBodyClosed: true, secret: SECRET, verify },
    id: [bounce, delivery, [...open, ...named('OriginalLink')], open, change],
    earlierIdRules: [{ version: 1, id: [bounce, delivery, open, change] }],
    type: [named('RecordType')],
    defaultType: 'Inbound',
    retryHorizonHours: 11,
    redelivers: true,
  });
}

const HEADER = 'authorization';

/** A user, a colon and a password that people choose; it is compared, so nobody can guess at it but by asking here. */
const SECRET: SecretFormat = {
  encoding: 'utf8',
  minKeyBytes: 14,
  shape: { pattern: ':', description: 'USER:PASSWORD, as in the webhook URL' },
};

/** @see https://www.rfc-editor.org/rfc/rfc7617 */
const BASIC = /^basic +([A-Za-z0-9+/]+={0,2})$/i;

function verify({ request, secrets }: CodeInput): CodeVerification {
  const given = request.headers[HEADER]?.trim() ?? '';
  if (given === '') return rejected('missing_header');
  if (given.includes(',')) return rejected('repeated_header');
  const encoded = BASIC.exec(given)?.[1];
  if (encoded === undefined) return rejected('malformed_signature');
  return matchSecrets(SECRET, secrets, (key) => isSameText(Buffer.from(key).toString('base64'), encoded));
}

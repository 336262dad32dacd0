import { createHash, createHmac } from 'node:crypto';
import { stringify as legacyQuery, parse as parseLegacyQuery } from 'node:querystring';
import { fieldsOf, valueAt } from '../core/unknown-value.ts';
import { twilioIdRules } from '../upgrade/preset-id-rules.ts';
import type { CodeInput, CodeScheme, CodeVerification } from './engine/code-scheme.ts';
import { buildPreset, optionsOf } from './engine/define-preset.ts';
import { joinedIf } from './engine/event-id.ts';
import { looksLikeJson } from './engine/form.ts';
import { isSameText, matchSecrets, rejected } from './engine/match-secrets.ts';
import type { NoOptions, ProviderPreset } from './engine/preset.ts';
import { textAt } from './engine/read-location.ts';
import type { SecretFormat } from './engine/scheme.ts';
import { parseUnverifiedForm } from './engine/unverified-body.ts';

/**
 * Twilio messages, calls, status callbacks and Event Streams. Set `publicUrl` on the source to the URL configured at
 * Twilio, without any `#` part.
 *
 * - Signature: HMAC-SHA1 or HMAC-SHA256 of the URL and the sorted form fields, with the auth token or shared key. JSON
 *   is signed through `bodySHA256` in the query (twilio 6.3.1). No timestamp is signed.
 * - Event ID: the hash of the signed text, because `a=bc` and `ab=c` have the same signature. Two equal `<Gather>`
 *   inputs need different URLs, such as `?step=2`. Event Streams entries use their `id`. The test event, and an entry
 *   without an `id`, have the hash of the entry.
 * - A fallback request is a duplicate if the failed URL equals the fallback URL, with or without the latter's query
 *   (unconfirmed).
 * - Type: the message or call status, `EventType`, or the Event Streams `type`. `received` is an incoming message, and
 *   anything else is `callback`. A voicemail's transcription has the status of its call, so it can also have the type
 *   `completed`. To tell it from the end of the call, check for `TranscriptionSid`.
 * - Response: empty TwiML, which sends no reply and ends a call.
 * - Timeout 15 s (unconfirmed). Twilio does not retry webhooks by default, so events are always queued. Event Streams
 *   retries for 4 hours.
 *
 * @see https://www.twilio.com/docs/usage/webhooks/webhooks-security
 * @see https://www.twilio.com/docs/usage/webhooks/webhooks-connection-overrides
 */
export function twilio(options: NoOptions = {}): ProviderPreset<CodeScheme> {
  optionsOf('twilio', options, {});
  return buildPreset({
    name: 'twilio',
    scheme: { kind: 'code', requires: [HEADER], signsUrl: true, secret: SECRET, verify },
    body: 'json-or-form',
    batch: [],
    optionalBatch: true,
    id: [joinedIf(isStreamEvent, [{ json: ['id'] }])],
    earlierIdRules: twilioIdRules(),
    classify: (body) => (isIncomingMessage(body) ? ['received'] : undefined),
    type: [...STATUS, [{ json: ['EventType'] }], [{ json: ['type'] }]],
    defaultType: 'callback',
    controlTypes: [TEST_EVENT],
    forwardedControlTypes: [TEST_EVENT],
    eventTime: { from: { json: ['time'] }, unit: 'iso8601' },
    headers: ['i-twilio-idempotency-token', 'x-home-region'],
    deadlineSeconds: 15,
    successBody: { contentType: 'text/xml', text: '<Response/>' },
    retryHorizonHours: 4,
    redelivers: false,
  });
}

const STATUS = [[{ json: ['MessageStatus'] }], [{ json: ['SmsStatus'] }], [{ json: ['CallStatus'] }]];

/** The type of the Event Streams test event. Its `id` is the account SID, which is the same for every test. */
const TEST_EVENT = 'com.twilio.eventstreams.test-event';

const has = (body: unknown, name: string): boolean => valueAt(body, [name]) !== undefined;

/**
 * Whether the body is an Event Streams entry, whose attributes are all lower case. A signed form cannot be made to look
 * like one by moving field boundaries, because its first field name stays capitalised.
 */
function isStreamEvent(body: unknown): boolean {
  const type = textAt({ json: ['type'] }, {}, body);
  return (
    type?.startsWith('com.twilio.') === true &&
    type !== TEST_EVENT &&
    Object.keys(fieldsOf(body)).every((name) => /^[a-z]/.test(name))
  );
}

/** Detects an incoming message that lacks the usual `SmsStatus=received`. */
const isIncomingMessage = (body: unknown): boolean =>
  has(body, 'Body') && !['MessageStatus', 'SmsStatus', 'CallStatus', 'EventType'].some((name) => has(body, name));

const HEADER = 'x-twilio-signature';
const SETTINGS_HEADER = 'x-twilio-webhooks-signature-settings';

/** An auth token has 32 hex digits (unconfirmed), so one under 16 was truncated when it was copied. */
const SECRET: SecretFormat = {
  encoding: 'utf8',
  minKeyBytes: 16,
  shape: { pattern: '^(?!(AC|SK)[0-9a-f]{32}$)', description: 'the auth token, not an account or API key SID' },
};

const SIGNATURE_LENGTH = { sha1: 28, sha256: 44 } as const;

/** The maximum number of form parameters. A message with media and full metadata has about 60. */
const MAX_PARAMETERS = 1000;

function verify({ request, secrets }: CodeInput): CodeVerification {
  const given = request.headers[HEADER]?.trim() ?? '';
  if (given === '') return rejected('missing_header');
  if (given.includes(',')) return rejected('repeated_header');
  const settings = request.headers[SETTINGS_HEADER] ?? '';
  const hash = settings.split(',').some((setting) => setting.trim() === 'algorithm=HMAC_SHA256') ? 'sha256' : 'sha1';
  if (given.length !== SIGNATURE_LENGTH[hash]) return rejected('malformed_signature');

  const query = new URLSearchParams(queryOf(request.url));
  const bodyHashes = query.getAll('bodySHA256');
  // Reject a form that looks like JSON: it would be parsed as JSON, exposing unsigned fields to handlers.
  if (bodyHashes.length === 0 && looksLikeJson(Buffer.from(request.body).toString('utf8'))) {
    return rejected('unreadable_body');
  }
  const parameters = bodyHashes.length === 0 ? signedParameters(request.body) : '';
  if (parameters === undefined) return rejected('unreadable_body');

  const texts = signedUrls(request.url).map((url) => url + parameters);
  let signedText = '';
  const verdict = matchSecrets(SECRET, secrets, (key) => {
    const signed = texts.filter((text) => isSameText(createHmac(hash, key).update(text).digest('base64'), given));
    signedText = signed[0] ?? signedText;
    return signed.length > 0;
  });
  if (verdict.kind === 'rejected') return verdict;
  const bodyHash = createHash('sha256').update(request.body).digest('hex');
  return bodyHashes.every((one) => isSameText(bodyHash, one))
    ? { ...verdict, signedText, ...originalOf(signedText.slice(0, signedText.length - parameters.length), parameters) }
    : rejected('body_hash_mismatch');
}

/**
 * For a fallback request, returns the signed text of the original request by removing `ErrorCode` and `ErrorUrl`. It
 * applies only if the URL that failed is this one, with or without its query. It reads the signed text instead of the
 * form, so that moving a field boundary cannot change the ID.
 */
function originalOf(signedUrl: string, parameters: string): { readonly originalText: string } | undefined {
  const error = [...parameters.matchAll(/ErrorCode\d+ErrorUrl/g)].at(-1);
  if (error === undefined) return undefined;
  const rest = parameters.slice(error.index + error[0].length);
  for (const url of [signedUrl, signedUrl.replace(/\?.*/, '')]) {
    const failed = signedUrls(url).find((spelling) => rest.startsWith(spelling));
    if (failed !== undefined)
      return { originalText: url + parameters.slice(0, error.index) + rest.slice(failed.length) };
  }
  return undefined;
}

/**
 * Returns the signed text of a form. Names are sorted by character code, as in Twilio's SDK.
 *
 * @returns `undefined` if there are too many parameters.
 */
export function signedParameters(body: Uint8Array): string | undefined {
  const fields = parseUnverifiedForm(Buffer.from(body).toString('utf8'), MAX_PARAMETERS);
  if (fields === undefined) return undefined;
  const values = new Map<string, Set<string>>();
  for (const [name, value] of fields) values.getOrInsert(name, new Set()).add(value);
  return [...values]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, set]) =>
      [...set]
        .sort()
        .map((value) => `${name}${value}`)
        .join(''),
    )
    .join('');
}

/** Returns every spelling of the URL that Twilio's back ends are known to sign. */
function signedUrls(url: string): readonly string[] {
  const parts = /^(https?):\/\/([^/?#]*?)(:\d+)?(\/[^?#]*)?(\?.*)?$/.exec(url);
  if (parts === null) return [url];
  const [, protocol = '', host = '', port = '', path = '/', search = ''] = parts;
  const usualPort = protocol === 'https' ? ':443' : ':80';
  const query = queryOf(url);
  const queries =
    search === '' ? [''] : [search, search.replaceAll("'", '%27'), `?${legacyQuery(parseLegacyQuery(query))}`];
  const urls = ['', port === '' ? usualPort : port].flatMap((ownPort) =>
    queries.map((written) => `${protocol}://${host}${ownPort}${path}${written}`),
  );
  return [...new Set([url, ...urls])];
}

function queryOf(url: string): string {
  const at = url.indexOf('?');
  return at < 0 ? '' : url.slice(at + 1);
}

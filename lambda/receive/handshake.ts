/**
 * Responds to handshakes: requests without an event, by which a provider verifies the endpoint or checks that it is up.
 *
 * Only the handshakes that the preset declares get a response. Some are unsigned, and an endpoint that echoes arbitrary
 * input could be used to serve a web page. So an echoed challenge is limited in length, must be printable ASCII without
 * angle brackets, and is never served as HTML. The body of a signed handshake is read only after its signature has been
 * verified.
 *
 * A handshake writes nothing, so it leaves no inbox row and cannot be used to submit an event.
 */

import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { ProviderDocuments } from '../adapters/provider-keys/provider-documents.ts';
import type { Source } from '../authoring/define-sources.ts';
import { assertNever } from '../core/assert-never.ts';
import type { InboundRequest } from '../core/event.ts';
import type { HandshakeResponse, Rejection } from '../core/outcome.ts';
import { valueAt } from '../core/unknown-value.ts';
import type { Handshake, HandshakeMark } from '../providers/engine/handshake.ts';
import { textAt } from '../providers/engine/read-location.ts';
import { decodeSecret } from '../providers/engine/secret-key.ts';

/**
 * The longest accepted challenge. Providers' challenges have up to about 300 characters, and the limit stops the
 * endpoint from echoing large content.
 */
export const MAX_CHALLENGE_CHARACTERS = 1024;

export type HandshakeOutcome = HandshakeResponse | { readonly kind: 'rejected'; readonly rejection: Rejection };

type Unsigned = Extract<Handshake, { kind: 'echo-query' }>;
type Signed = Extract<Handshake, { mark: HandshakeMark }>;

/** Responds to an unsigned handshake. @returns `undefined` if the request is not one of the source's handshakes. */
export function respondToUnsigned(source: Source, request: InboundRequest): HandshakeOutcome | undefined {
  const query = new URLSearchParams(request.query);
  const handshake = (source.provider.handshake ?? []).find(
    (one): one is Unsigned => one.kind === 'echo-query' && fitsQuery(one, request.method, query),
  );
  if (handshake === undefined) return echoHeader(source, request);

  const { parameter, token } = handshake;
  if (token !== undefined && !isToken(query.getAll(token.parameter), token.sha256)) {
    return rejected({ kind: 'unauthenticated', reason: 'verify_token_mismatch' });
  }
  const [challenge, ...more] = query.getAll(parameter);
  if (challenge === undefined || more.length > 0 || !VISIBLE.test(challenge)) {
    return challenge !== undefined && challenge.length > MAX_CHALLENGE_CHARACTERS
      ? rejected({ kind: 'too-large' })
      : rejected({ kind: 'malformed', reason: `the query has no usable ${parameter}` });
  }
  return echo(challenge);
}

function echoHeader({ provider }: Source, { method, headers }: InboundRequest): HandshakeOutcome | undefined {
  for (const one of provider.handshake ?? []) {
    // Synthesis rejects another name. This check keeps credentials safe even without it.
    if (method !== 'GET' || one.kind !== 'echo-header' || !one.header.includes('challenge')) continue;
    const challenge = headers[one.header];
    if (challenge === undefined) continue;
    if (challenge.length > MAX_CHALLENGE_CHARACTERS) return rejected({ kind: 'too-large' });
    return BASE64_TOKEN.test(challenge)
      ? json(200, { [one.field]: challenge })
      : rejected({ kind: 'malformed', reason: `${one.header} is not a base64 token` });
  }
  return undefined;
}

/** Whether the source has signed handshakes, in which case every verified body must be checked for one. */
export const hasSignedHandshake = (source: Source): boolean =>
  (source.provider.handshake ?? []).some((one) => 'mark' in one);

export interface HandshakeDeps {
  readonly documents: ProviderDocuments;
}

/**
 * Responds to a verified handshake.
 *
 * @param secret The secret that verified the delivery.
 * @returns `undefined` if the delivery is not a handshake.
 */
export async function respondToSigned(
  deps: HandshakeDeps,
  source: Source,
  request: InboundRequest,
  body: unknown,
  secret: string | undefined,
): Promise<HandshakeOutcome | undefined> {
  const handshake = (source.provider.handshake ?? []).find(
    (one): one is Signed => 'mark' in one && isMarked(one.mark, request, body),
  );
  if (handshake === undefined) return undefined;
  switch (handshake.kind) {
    case 'echo-field':
      return withChallenge(body, handshake.field, echo);
    case 'prove-secret': {
      const key = secret === undefined ? undefined : decodeSecret(source.provider.scheme.secret, secret);
      if (key === undefined)
        return rejected({ kind: 'no-secret', reason: `${source.name} has no usable secret for the URL check` });
      return withChallenge(body, handshake.field, (challenge) =>
        BASE64_TOKEN.test(challenge)
          ? json(200, {
              [handshake.plain]: challenge,
              [handshake.proof]: createHmac('sha256', key).update(challenge).digest('hex'),
            })
          : rejected({ kind: 'malformed', reason: `${handshake.field.join('.')} is not a base64 token` }),
      );
    }
    case 'fixed':
      return handshake.json === undefined
        ? { kind: 'handshake', status: handshake.status, contentType: 'text/plain; charset=utf-8', body: '' }
        : json(handshake.status, handshake.json);
    case 'confirm':
      return confirm(deps, handshake, body, secret);
    default:
      return assertNever(handshake);
  }
}

async function confirm(
  deps: HandshakeDeps,
  handshake: Extract<Handshake, { kind: 'confirm' }>,
  body: unknown,
  secret: string | undefined,
): Promise<HandshakeOutcome> {
  const request = secret === undefined ? undefined : handshake.request(body, secret);
  if (request === undefined)
    return rejected({ kind: 'malformed', reason: 'the subscription confirmation has no valid token' });
  const result = await deps.documents.call(request);
  switch (result.kind) {
    case 'found':
      return json(200, { outcome: 'handshake' });
    case 'absent':
      return rejected({ kind: 'malformed', reason: 'the provider rejected the subscription confirmation' });
    case 'unavailable':
      return rejected({ kind: 'key-unavailable', reason: `not confirmed: ${result.reason}` });
    default:
      return assertNever(result);
  }
}

function withChallenge(
  body: unknown,
  field: readonly string[],
  respond: (challenge: string) => HandshakeOutcome,
): HandshakeOutcome {
  const challenge = valueAt(body, field);
  if (typeof challenge !== 'string' || challenge === '') {
    return rejected({ kind: 'malformed', reason: `the body has no ${field.join('.')}` });
  }
  return challenge.length > MAX_CHALLENGE_CHARACTERS ? rejected({ kind: 'too-large' }) : respond(challenge);
}

const isMarked = ({ at, is, without }: HandshakeMark, { headers }: InboundRequest, body: unknown): boolean =>
  textAt(at, headers, body) === is && (without === undefined || valueAt(body, without) === undefined);

const fitsQuery = ({ method, parameter, where = {} }: Unsigned, asked: string, query: URLSearchParams): boolean =>
  asked === method &&
  query.has(parameter) &&
  Object.entries(where).every(([name, value]) => query.getAll(name).length === 1 && query.get(name) === value);

function isToken(given: readonly string[], sha256: string): boolean {
  const [token = '', ...more] = given;
  const hash = createHash('sha256').update(token).digest();
  const expected = Buffer.from(sha256, 'hex');
  return more.length === 0 && expected.length === hash.length && timingSafeEqual(hash, expected);
}

/** Printable ASCII except angle brackets, so that no client can interpret the response as markup. */
const VISIBLE = new RegExp(`^[\\x20-\\x3b\\x3d\\x3f-\\x7e]{1,${MAX_CHALLENGE_CHARACTERS}}$`);

/**
 * Only base64 tokens are signed. A delivery's signed text never looks like one, so the response cannot be used to forge
 * a signature.
 */
const BASE64_TOKEN = /^[A-Za-z0-9+/=_-]+$/;

const echo = (challenge: string): HandshakeResponse => ({
  kind: 'handshake',
  status: 200,
  contentType: 'text/plain; charset=utf-8',
  body: challenge,
});

const json = (status: 200 | 204, value: unknown): HandshakeResponse => ({
  kind: 'handshake',
  status,
  contentType: 'application/json',
  body: JSON.stringify(value),
});

const rejected = (rejection: Rejection): HandshakeOutcome => ({ kind: 'rejected', rejection });

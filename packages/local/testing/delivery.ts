import { randomUUID } from 'node:crypto';
import { isUint8Array } from 'node:util/types';
import { idHeaders, typeHeaders } from '../../../cli/send/event-headers.ts';
import { jsonBody } from '../../../cli/send/json-body.ts';
import { asTestEvent } from '../../../cli/send/test-mode.ts';
import { usualHeaders } from '../../../cli/send/usual-headers.ts';
import type { Source } from '../../../lambda/authoring/source.ts';
import { parseJson, stringifyJson } from '../../../lambda/core/encoding/json.ts';
import type { EpochMs } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { readFixture } from '../../../lambda/history/fixture.ts';
import type { CodeScheme } from '../../../lambda/providers/engine/code-scheme.ts';
import type { TestSendOptions } from './api.ts';
import { validateSendOptions } from './validate-options.ts';

/** Carries a decoded payload to the substitute verifier. Handlers do not see it. */
const DECODED_HEADER = 'oncehook-test-decoded';

/** A copy of the source that accepts unsigned requests. Tests cannot sign for providers that use a private key. */
export function withoutVerification(source: Source): Source {
  const { secret, signs = 'wire' } = source.provider.scheme;
  const scheme: CodeScheme = {
    kind: 'code',
    secret,
    signs,
    requires: [],
    leavesBodyClosed: true,
    verify({ request }) {
      const decoded = request.headers[DECODED_HEADER];
      return { kind: 'verified', secretIndex: 0, payload: decoded === undefined ? undefined : parseJson(decoded) };
    },
  };
  return { ...source, provider: { ...source.provider, scheme } };
}

/**
 * Builds the API Gateway event of a delivery.
 *
 * @throws UserError for an invalid option, or an `id` that would have no effect.
 */
export function buildRequest(
  { name, provider }: Source,
  body: object | string,
  options: TestSendOptions,
  now: EpochMs,
  defaultId: string = randomUUID(),
): object {
  validateSendOptions(options);
  const given = isUint8Array(body) ? body : Buffer.from(typeof body === 'string' ? body : stringifyJson(body));
  const fixture = readFixture(given);
  const bytes = asTestEvent(provider, fixture) ?? fixture?.body ?? given;
  const { id = fixture?.eventId ?? defaultId, type = fixture?.type } = options;
  // An asynchronous verifier may decode a body that is not JSON, such as a signed token.
  const isDecoded = 'verifyAsync' in provider.scheme && typeof body !== 'string' && !isUint8Array(body);
  const decoded = fixture === undefined && isDecoded ? stringifyJson(body) : fixture?.decoded;
  const identity = idHeaders(provider, id);
  if (options.id !== undefined && Object.keys(identity).length === 0) {
    throw new UserError(`send: ${provider.name} has no event ID header. Set the ID in the body instead of passing id.`);
  }
  return {
    version: '2.0',
    requestContext: { http: { method: 'POST' } },
    pathParameters: { source: name },
    rawQueryString: options.query ?? '',
    headers: {
      // An exported fixture already has its delivery's original headers.
      ...(fixture === undefined && usualHeaders(provider, { id, body: bytes, now })),
      ...identity,
      ...(type !== undefined && typeHeaders(provider, type, jsonBody(bytes))),
      ...fixture?.headers,
      ...(decoded !== undefined && { [DECODED_HEADER]: decoded }),
      ...(options.id !== undefined && identity),
      ...Object.fromEntries(Object.entries(options.headers ?? {}).map(([key, value]) => [key.toLowerCase(), value])),
    },
    body: Buffer.from(bytes).toString('base64'),
    isBase64Encoded: true,
  };
}

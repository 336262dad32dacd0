import { randomUUID } from 'node:crypto';
import { isUint8Array } from 'node:util/types';
import { idHeaders, typeHeaders } from '../../../cli/send/event-headers.ts';
import { jsonBody } from '../../../cli/send/json-body.ts';
import { asTestEvent } from '../../../cli/send/test-mode.ts';
import { usualHeaders } from '../../../cli/send/usual-headers.ts';
import { isSchedule } from '../../../lambda/authoring/schedule.ts';
import type { Source } from '../../../lambda/authoring/source.ts';
import { parseJson, stringifyJson } from '../../../lambda/core/encoding/json.ts';
import { splitTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import type { EpochMs } from '../../../lambda/core/time.ts';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { type EventFixture, readFixture } from '../../../lambda/extensions/history/fixture.ts';
import type { CodeScheme } from '../../../lambda/providers/engine/code-scheme.ts';
import { decodeSecret } from '../../../lambda/providers/engine/secret-key.ts';
import type { TestSendOptions } from './api.ts';
import { validateSendOptions } from './validate-options.ts';

/** Carries a decoded payload to the substitute verifier. Handlers do not see it. */
const DECODED_HEADER = 'oncehook-test-decoded';

/** Carries the option `secret` to the substitute verifier, in place of a signature. */
const SECRET_HEADER = 'oncehook-test-secret';

/**
 * A copy of the source that accepts unsigned requests. Tests cannot sign for providers that use a private key. A tenant
 * still needs a secret that the provider's scheme can use, which must be the one that the test passed, if any.
 */
export function withoutVerification(source: Source): Source {
  const { secret, signs = 'wire' } = source.provider.scheme;
  const scheme: CodeScheme = {
    kind: 'code',
    secret,
    signs,
    requires: [],
    leavesBodyClosed: true,
    verify({ request, secrets }) {
      if (source.findTenant !== undefined) {
        const usable = secrets.filter((each) => decodeSecret(secret, each) !== undefined);
        if (usable.length === 0) return { kind: 'rejected', reason: 'no_usable_secret' };
        const signedWith = request.headers[SECRET_HEADER];
        if (signedWith !== undefined && !usable.includes(signedWith))
          return { kind: 'rejected', reason: 'signature_mismatch' };
      }
      const decoded = request.headers[DECODED_HEADER];
      return { kind: 'verified', secretIndex: 0, payload: decoded === undefined ? undefined : parseJson(decoded) };
    },
  };
  return { ...source, provider: { ...source.provider, scheme } };
}

/**
 * Builds the API Gateway event of a delivery.
 *
 * @throws UserError for an invalid option, an option that would have no effect, a missing tenant, or a tick without a time.
 */
export function buildRequest(
  source: Source,
  body: object | string,
  options: TestSendOptions,
  now: EpochMs,
  defaultId: string = randomUUID(),
  requestId = '',
): object {
  validateSendOptions(options);
  const { name, provider } = source;
  const given = isUint8Array(body) ? body : Buffer.from(typeof body === 'string' ? body : stringifyJson(body));
  const fixture = readFixture(given);
  const tenant = tenantOf(source, options, fixture);
  const bytes = asTestEvent(provider, fixture) ?? fixture?.body ?? given;
  if (isSchedule(source) && fieldsOf(jsonBody(bytes))['time'] === undefined)
    throw new UserError(`send: ${name} is a schedule. Pass the tick's time in the body, as in { time: receiver.now }.`);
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
    requestContext: { http: { method: 'POST' }, requestId },
    pathParameters: { source: name, tenant },
    ...(tenant !== undefined && { routeKey: `ANY /${name}/{tenant}` }),
    rawQueryString: options.query ?? '',
    headers: {
      // An exported fixture already has its delivery's original headers.
      ...(fixture === undefined && usualHeaders(provider, { id, body: bytes, now })),
      ...identity,
      ...(type !== undefined && typeHeaders(provider, type, jsonBody(bytes))),
      ...fixture?.headers,
      ...(decoded !== undefined && { [DECODED_HEADER]: decoded }),
      ...(options.secret !== undefined && { [SECRET_HEADER]: options.secret }),
      ...(options.id !== undefined && identity),
      ...Object.fromEntries(Object.entries(options.headers ?? {}).map(([key, value]) => [key.toLowerCase(), value])),
    },
    body: Buffer.from(bytes).toString('base64'),
    isBase64Encoded: true,
  };
}

/** Returns the tenant's name in the URL, or `undefined` for a source without tenants. */
function tenantOf(
  { name, findTenant }: Source,
  options: TestSendOptions,
  fixture: EventFixture | undefined,
): string | undefined {
  const { tenant = splitTenant(fixture?.source ?? '').tenant, secret } = options;
  if (findTenant !== undefined) {
    if (tenant !== undefined) return tenant;
    throw new UserError(`send: ${name} has findTenant. Pass the name in the tenant's URL, as in { tenant: 'acme' }.`);
  }
  if (tenant !== undefined) {
    throw new UserError(`send: the event is for the tenant "${tenant}", but ${name} has no findTenant.`);
  }
  if (secret !== undefined) {
    throw new UserError(
      `send: secret has no effect, because ${name} has no findTenant. Its signature is not verified.`,
    );
  }
  return undefined;
}

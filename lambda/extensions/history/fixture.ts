import { isUtf8 } from 'node:buffer';
import { createFieldReader } from '../../core/encoding/fields.ts';
import { decodeTextFile, describeJsonError, requireTextFile } from '../../core/encoding/text-file.ts';
import { forTenant, isTenantName, splitTenant } from '../../core/inbox/tenant-keys.ts';
import { isObject } from '../../core/unknown-value.ts';
import { UserError } from '../../core/user-error.ts';

/** An event exported by `oncehook events export`. It has no signature, so the sender signs it again. */
export interface EventFixture {
  /** The qualified source. The file has `source` and `tenant` separately. */
  readonly source: string;
  readonly eventId: string;
  readonly type: string;
  /** ISO 8601 in UTC. */
  readonly receivedAt: string;
  /** The headers that handlers see. */
  readonly headers: Readonly<Record<string, string>>;
  /** The event's position in a batch, from 0. */
  readonly itemIndex: number | undefined;
  /** The uncompressed body of the whole delivery. */
  readonly body: Uint8Array;
  /** The JSON payload that the source's verifier decoded from the body. */
  readonly decoded?: string | undefined;
}

const VERSION = 1;

const invalid = (what: string): UserError =>
  new UserError(`The event fixture has ${what}. Create it again with: oncehook events export`);

const { text, count, optional } = createFieldReader(invalid);

/** The body is a string, not nested JSON, which preserves its exact bytes and its large integers. */
export function encodeFixture({ source, body, ...fields }: EventFixture): string {
  const bytes = Buffer.from(body);
  const encoded = isUtf8(bytes) ? { body: bytes.toString() } : { bodyBase64: bytes.toString('base64') };
  return `${JSON.stringify({ oncehookFixture: VERSION, ...splitTenant(source), ...fields, ...encoded }, undefined, 2)}\n`;
}

/**
 * Reads a fixture from a file's bytes, its text or its parsed JSON.
 *
 * @returns `undefined` if the input is not a fixture.
 * @throws UserError if it is a damaged fixture or has an unknown version.
 */
export function readFixture(input: unknown): EventFixture | undefined {
  const fields = parse(input);
  if (!isObject(fields) || fields['oncehookFixture'] === undefined) return undefined;
  if (fields['oncehookFixture'] !== VERSION) throw invalid('an unsupported version');
  const { headers } = fields;
  if (!isObject(headers)) throw invalid('no headers');
  const tenant = optional(fields, 'tenant', text);
  if (tenant !== undefined && !isTenantName(tenant)) throw invalid('an invalid tenant');
  return {
    source: forTenant(text(fields, 'source'), tenant),
    eventId: text(fields, 'eventId'),
    type: text(fields, 'type'),
    receivedAt: text(fields, 'receivedAt'),
    headers: Object.fromEntries(Object.keys(headers).map((name) => [name, text(headers, name)])),
    itemIndex: optional(fields, 'itemIndex', count),
    decoded: optional(fields, 'decoded', text),
    body:
      'bodyBase64' in fields ? Buffer.from(text(fields, 'bodyBase64'), 'base64') : Buffer.from(text(fields, 'body')),
  };
}

const FIXTURE_KEY = /(^|[{,])\s*["'“]?oncehookFixture["'”]?\s*:/;

function parse(input: unknown): unknown {
  const given = input instanceof Uint8Array ? textOf(input) : input;
  if (typeof given !== 'string') return given;
  if (!given.includes('oncehookFixture')) return undefined;
  try {
    return JSON.parse(given);
  } catch (error) {
    if (!FIXTURE_KEY.test(given)) return undefined;
    throw new UserError(`The event fixture is ${describeJsonError(error)}. Correct it, or export it again.`);
  }
}

/** A webhook's body can be any bytes, but a fixture in another encoding is refused, so that it is not sent as a body. */
function textOf(bytes: Uint8Array): string | undefined {
  const hasKey = (): boolean => FIXTURE_KEY.test(Buffer.from(bytes).toString('latin1').replaceAll('\0', ''));
  return decodeTextFile(bytes) ?? (hasKey() ? requireTextFile('The event fixture', bytes) : undefined);
}

import { isRecord, valuesAt } from '../../core/unknown-value.ts';
import { withoutPath } from '../../providers/engine/body-path.ts';
import type { AnyPreset } from '../../providers/engine/preset.ts';

/** A shorter value, such as a meeting's passcode, can be part of an ID or an address by chance. */
const MIN_DISTINCT_CHARACTERS = 16;

const QUERY_PARAMETER = /([?&][^?&#=\s]*=)([^?&#\s"<>]+)/g;

/**
 * Copies a body without the preset's `secretFields`, or returns the body itself if it has none of them. A signature in
 * the body is also removed: it covers only some fields, so it would authenticate any change to the others. Providers
 * repeat some secrets in URLs, so a removed value is also replaced in other strings. A short one must be a whole query
 * value there.
 */
export function withoutSecrets<Body>(body: Body, provider: AnyPreset | undefined): Body {
  if (provider === undefined) return body;
  const { scheme, secretFields = [] } = provider;
  const paths = [...secretFields, ...('field' in scheme && scheme.field !== undefined ? [scheme.field] : [])];
  const secrets = paths.flatMap((path) => valuesAt(body, path)).filter((value) => typeof value === 'string');
  const kept = paths.reduce(withoutPath, body);
  // A redacted copy has the type of the body.
  return secrets.length === 0 ? kept : (redact(kept, replacerOf(secrets)) as Body);
}

function replacerOf(secrets: readonly string[]): (text: string) => string {
  const formsOf = (secret: string): string[] => [secret, encodeURIComponent(secret.toWellFormed())];
  const all = new Set(secrets.flatMap(formsOf));
  const long = new Set(secrets.filter(({ length }) => length >= MIN_DISTINCT_CHARACTERS).flatMap(formsOf));
  // The longest come first, because one secret can contain another.
  const anywhere = [...long].sort((a, b) => b.length - a.length);
  return (text) =>
    anywhere
      .reduce((left, secret) => left.replaceAll(secret, 'REDACTED'), text)
      .replace(QUERY_PARAMETER, (whole, name, value) => (all.has(value) ? `${name}REDACTED` : whole));
}

function redact(value: unknown, replace: (text: string) => string): unknown {
  if (typeof value === 'string') return replace(value);
  if (Array.isArray(value)) return value.map((each) => redact(each, replace));
  if (!isRecord(value) || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, redact(inner, replace)]));
}

import { isRecord } from '../../core/unknown-value.ts';
import { withoutPath } from '../../providers/engine/body-path.ts';
import type { AnyPreset } from '../../providers/engine/preset.ts';

/** A shorter value, such as a meeting's passcode, can be part of an ID or an amount by chance. */
const MIN_SECRET_CHARACTERS = 8;

/**
 * Copies a body without the preset's `secretFields`, or returns the body itself if it has none of them. A signature in
 * the body is also removed: it covers only some fields, so it would authenticate any change to the others. Providers
 * repeat some secrets in URLs, so a removed value is also replaced in every other string.
 */
export function withoutSecrets<Body>(body: Body, provider: AnyPreset | undefined): Body {
  if (provider === undefined) return body;
  const { scheme, secretFields = [] } = provider;
  const paths = [...secretFields, ...('field' in scheme && scheme.field !== undefined ? [scheme.field] : [])];
  const secrets = paths
    .flatMap((path) => textsAt(body, path))
    .filter(({ length }) => length >= MIN_SECRET_CHARACTERS)
    .flatMap((secret) => [secret, encodeURIComponent(secret.toWellFormed())]);
  const kept = paths.reduce(withoutPath, body);
  // The longest come first, because one secret can contain another. A redacted copy has the type of the body.
  return secrets.length === 0
    ? kept
    : (redact(
        kept,
        [...new Set(secrets)].sort((a, b) => b.length - a.length),
      ) as Body);
}

function textsAt(value: unknown, [name, ...rest]: readonly string[]): readonly string[] {
  if (name === undefined) return typeof value === 'string' ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return (name === '*' ? Object.values(value) : [Reflect.get(value, name)]).flatMap((inner) => textsAt(inner, rest));
}

function redact(value: unknown, secrets: readonly string[]): unknown {
  if (typeof value === 'string') return secrets.reduce((text, secret) => text.replaceAll(secret, 'REDACTED'), value);
  if (Array.isArray(value)) return value.map((each) => redact(each, secrets));
  if (!isRecord(value) || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, redact(inner, secrets)]));
}

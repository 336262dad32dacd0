import { withoutPath } from '../../providers/engine/body-path.ts';
import type { AnyPreset } from '../../providers/engine/preset.ts';

/**
 * Copies a body without the preset's `secretFields`, or returns the body itself if it has none of them. A signature in
 * the body is also removed: it covers only some fields, so it would authenticate any change to the others.
 */
export function withoutSecrets<Body>(body: Body, provider: AnyPreset | undefined): Body {
  if (provider === undefined) return body;
  const { scheme, secretFields = [] } = provider;
  const signature = 'field' in scheme && scheme.field !== undefined ? [scheme.field] : [];
  return [...secretFields, ...signature].reduce(withoutPath, body);
}

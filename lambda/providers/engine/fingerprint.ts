/** Computes what separates two events that have one ID. Fingerprints are stored data; see `core/inbox/shared-id.ts`. */
import type { Fingerprint, InboundEvent } from '../../core/event.ts';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { WHOLE_BODY } from '../../core/inbox/shared-id.ts';
import { isRecord } from '../../core/unknown-value.ts';
import { withoutPath } from './body-path.ts';
import { idAt } from './event-id.ts';
import type { AnyPreset } from './preset.ts';

/** Returns `undefined` if the preset's events are not compared. */
export function fingerprintAt(
  preset: AnyPreset,
  { body, types: [type] }: Pick<InboundEvent, 'body' | 'types'>,
): Fingerprint | undefined {
  const { fingerprint: rule, uniqueIds, placeholder } = preset;
  if (rule === undefined || uniqueIds === true) return undefined;
  if (rule === WHOLE_BODY) return { digest: digestOf(type, canonical(withoutStamps(preset, body))), field: WHOLE_BODY };

  for (const parts of rule.fields) {
    const value = idAt({ id: [parts.map((json) => ({ json }))] }, {}, body);
    if (value === undefined) continue;
    const field = digestOf(parts).slice(0, 4);
    const isPlaceholder = placeholder?.type === type && placeholder.matches(body);
    return {
      digest: digestOf(field, value),
      field,
      isProof: rule.isProof,
      isPlaceholder,
      placeholderType: placeholder?.type,
    };
  }
  return { digest: digestOf(type) };
}

const digestOf = (...parts: readonly unknown[]): string => sha256Hex(JSON.stringify(parts)).slice(0, 16);

/** A signature or a signed timestamp in the body changes whenever the sender signs a retry. */
function withoutStamps({ scheme }: AnyPreset, body: unknown): unknown {
  if (scheme.kind === 'code' || scheme.kind === 'token') return body;
  const from = scheme.timestamp?.from;
  return [scheme.field ?? [], typeof from === 'object' && 'json' in from ? from.json : []].reduce(withoutPath, body);
}

/** A hash of a parsed value for use in an event ID. It ignores the order of keys. */
export const hashOfValue = (value: unknown): string => sha256Hex(canonical(value)).slice(0, 32);

/** Deeper values are left out, so that the result never depends on the size of the stack. */
const MAX_DEPTH = 500;

/** A text that is equal for equal values, whatever the order of their keys. */
function canonical(value: unknown, depth = 0): string {
  if (depth > MAX_DEPTH) return '';
  if (value instanceof Uint8Array) return sha256Hex(value);
  if (Array.isArray(value)) return `[${value.map((each) => canonical(each, depth + 1))}]`;
  if (!isRecord(value)) return typeof value === 'string' ? JSON.stringify(value) : String(value);
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonical(value[key], depth + 1)}`)}}`;
}

/** A longer tolerance for providers whose retries keep their timestamp. Only a signed ID makes it safe. */
import { idAt } from './event-id.ts';
import type { AnyPreset, IdLocation } from './preset.ts';

/** A symbol keeps the rule out of the public types and the source snapshot. A spread of the preset copies it. */
const RETRY_TOLERANCE = Symbol.for('oncehook.retryTolerance');

interface RetryTolerance {
  /** Must be shorter than the life of any inbox row, which is at least 23 hours. */
  readonly seconds: number;
  /** The preset's first ID location, which the signature covers. Absent if it covers every event's ID. */
  readonly signedId?: IdLocation;
}

type Rule = RetryTolerance & Pick<AnyPreset, 'scheme' | 'id'>;

/** Lets a built-in preset accept an older timestamp for an event that has the signed ID. */
export function withRetryTolerance<Preset extends AnyPreset>(preset: Preset, tolerance: RetryTolerance): Preset {
  const rule: Rule = Object.freeze({ ...tolerance, scheme: preset.scheme, id: preset.id });
  return Object.freeze({ ...preset, [RETRY_TOLERANCE]: rule });
}

/**
 * How old the timestamp of a correctly signed body may be, or `undefined` if the scheme's own tolerance applies. A copy
 * of the preset with another scheme or ID gets `undefined`, because its inbox may not recognize a replay.
 */
export function retryToleranceOf(preset: AnyPreset, readBody: () => unknown): number | undefined {
  const rule: Rule | undefined = Reflect.get(preset, RETRY_TOLERANCE);
  if (rule === undefined || rule.scheme !== preset.scheme || rule.id !== preset.id) return undefined;
  const isSigned = rule.signedId === undefined || idAt({ id: [rule.signedId] }, {}, readBody()) !== undefined;
  return isSigned ? rule.seconds : undefined;
}

/**
 * Converts the header names of a user's preset to lower case, as requests have them.
 *
 * Until 0.4.0, a name with capitals matched no header. A preset that received events all the same identified them without
 * that header, for example by their body hash. Reading the header now would give a retry another ID than its first
 * delivery, and apply it twice. So such a preset keeps the names that identify events as written, and synthesis reports
 * them. A preset that rejected every delivery has no IDs to keep.
 */
import { AUTHENTICATING } from './location.ts';
import type { AnyPreset } from './preset.ts';
import { readsBodyFirst } from './signed-headers.ts';

/** The keys under which schemes, locations and handshakes hold header names. */
const HEADER_KEYS = ['header', 'idHeader', 'requires'];

/** The keys under which they hold the user's own data, which may have any key. */
const DATA_KEYS = ['json', 'where'];

/** Replaces every header name in a part of a preset. Whatever contains no changed name is returned as it is. */
function mapNames<Part>(part: Part, map: (name: string) => string, isName = false): Part {
  if (typeof part === 'string' && isName) return map(part) as Part;
  if (typeof part !== 'object' || part === null) return part;
  // The other properties of a code scheme belong to its verifier.
  const isCode = 'verify' in part;
  const changed = Object.entries(part).flatMap(([key, value]) => {
    if (isCode ? key !== 'requires' : DATA_KEYS.includes(key)) return [];
    const mapped = mapNames(value, map, Array.isArray(part) ? isName : HEADER_KEYS.includes(key));
    return Object.is(mapped, value) ? [] : [[key, mapped]];
  });
  if (changed.length === 0) return part;
  const copy = Array.isArray(part) ? [] : Object.create(Object.getPrototypeOf(part));
  return Object.assign(copy, part, Object.fromEntries(changed));
}

/** The header names in a part of a preset, such as its scheme or its `id`. */
export function headerNamesIn(part: unknown): readonly string[] {
  const names = new Set<string>();
  mapNames(part, (name) => {
    names.add(name);
    return name;
  });
  return [...names];
}

/** The parts of a preset that determine an event's ID and type. The time does so with `unnamed: 'delivery'`. */
export const identifyingPartsOf = ({ id, type, eventTime, earlierIdRules }: AnyPreset): Partial<AnyPreset> => ({
  id,
  type,
  ...(eventTime && { eventTime }),
  ...(earlierIdRules && { earlierIdRules }),
});

const lower = (name: string): string => name.toLowerCase();

export const hasCapitals = (name: string): boolean => name !== lower(name);

/** Whether release 0.4.0 could receive no event for the preset. */
function rejectedEverything({ scheme, type, defaultType, classify }: AnyPreset): boolean {
  const isUnmatched = (part: unknown): boolean => headerNamesIn(part).some(hasCapitals);
  const isSigned = scheme.kind !== 'code' && scheme.kind !== 'token';
  return (
    isUnmatched(scheme) ||
    (isSigned && scheme.field === undefined && readsBodyFirst(scheme)) ||
    (defaultType === undefined && classify === undefined && type.every(isUnmatched))
  );
}

/** Returns the preset with every header name in lower case, unless that would change an ID or expose a credential. */
export function withLowerCaseHeaders<Preset extends AnyPreset>(preset: Preset): Preset {
  const { scheme, otherSignatures, handshake, tagHeaders, retryHeaders, batch } = preset;
  const keepsIds = !rejectedEverything(preset);
  const identifying = identifyingPartsOf(preset);
  const unlisted = [
    ...AUTHENTICATING,
    ...(scheme.kind === 'token' ? headerNamesIn(scheme) : []),
    // The worker identifies the entries of a large batch from the listed headers.
    ...(keepsIds && batch !== undefined ? headerNamesIn(identifying) : []),
  ].map(lower);
  const headers = [...new Set(preset.headers.map((name) => (unlisted.includes(lower(name)) ? name : lower(name))))];
  const added = headers.filter((name) => !preset.headers.includes(name));
  return {
    ...preset,
    ...mapNames({ scheme, otherSignatures, handshake, ...(!keepsIds && identifying) }, lower),
    headers,
    ...(keepsIds && added.length > 0 && { headersHiddenFromId: added }),
    ...(tagHeaders && { tagHeaders: tagHeaders.map(lower) }),
    ...(retryHeaders && {
      retryHeaders: Object.fromEntries(Object.entries(retryHeaders).map(([name, value]) => [lower(name), value])),
    }),
  };
}

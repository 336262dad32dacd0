/**
 * Converts the header names of a user's preset to lower case, as requests have them.
 *
 * A name with capitals matches no header. A deployed preset that can receive events all the same has identified them
 * without that header, for example by their body hash. Reading the header would give a retry another ID or `alsoOnce`
 * name than its first delivery, and apply it twice. So such names are not converted, and synthesis refuses them.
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

const hasCapitals = (name: string): boolean => name !== lower(name);

/** Whether the preset can have received no event with its names as they are written, so that it has no IDs to keep. */
function rejectedEverything({ scheme, type, defaultType, classify }: AnyPreset): boolean {
  const isUnmatched = (part: unknown): boolean => headerNamesIn(part).some(hasCapitals);
  const isSigned = scheme.kind !== 'code' && scheme.kind !== 'token';
  return (
    isUnmatched(scheme) ||
    (isSigned && scheme.field === undefined && readsBodyFirst(scheme)) ||
    (defaultType === undefined && classify === undefined && type.every(isUnmatched))
  );
}

/** Returns the preset with every header name in lower case, unless that would change its events or expose a credential. */
export function withLowerCaseHeaders(preset: AnyPreset): AnyPreset {
  const { scheme, otherSignatures, handshake, tagHeaders, retryHeaders } = preset;
  const converted = {
    ...preset,
    ...mapNames({ scheme, handshake, ...(otherSignatures && { otherSignatures }) }, lower),
    ...(tagHeaders && { tagHeaders: tagHeaders.map(lower) }),
  };
  if (!rejectedEverything(preset)) return converted;

  const mayHoldSecret = scheme.kind === 'token' || scheme.kind === 'code';
  const credentials = [...AUTHENTICATING, ...(mayHoldSecret ? headerNamesIn(converted.scheme) : [])];
  return {
    ...converted,
    ...mapNames(identifyingPartsOf(preset), lower),
    headers: [...new Set(preset.headers.map((name) => (credentials.includes(lower(name)) ? name : lower(name))))],
    ...(retryHeaders && {
      retryHeaders: Object.fromEntries(Object.entries(retryHeaders).map(([name, value]) => [lower(name), value])),
    }),
  };
}

/**
 * The key under which `definePreset` attaches {@link withLowerCaseHeaders}. It runs only when a source gets the preset,
 * because a program may first spread the preset and replace parts of it. Bundles without `definePreset` leave it out.
 */
export const CONVERT_HEADERS: unique symbol = Symbol.for('oncehook.convertHeaders');

/** Returns the preset that a source uses. */
export function convertHeaders(preset: AnyPreset): AnyPreset {
  const convert: unknown = Reflect.get(preset, CONVERT_HEADERS);
  return typeof convert === 'function' ? convert(preset) : preset;
}

/** Reports the names that still have capitals after {@link convertHeaders}, with the change that keeps the events' IDs. */
export function headerCaseProblems(preset: AnyPreset): readonly string[] {
  const { scheme, otherSignatures, handshake, headers = [], tagHeaders = [], retryHeaders = {} } = preset;
  const located = headerNamesIn([identifyingPartsOf(preset), scheme, otherSignatures, handshake]);
  const names = [...new Set([...located, ...headers, ...tagHeaders, ...Object.keys(retryHeaders)])].filter(hasCapitals);
  if (names.length === 0) return [];
  return [
    `no header matches ${names.join(', ')}, because header names must be lower case. ` +
      'If the source has never received an event, write them in lower case, but never list a credential in headers. ' +
      'Otherwise a retry could get another ID and be applied twice. To keep the IDs, remove each entry that has such ' +
      'a name from id, type, eventTime.from, headers and retryHeaders, and from those lists in earlierIdRules. If the ' +
      'name is in an inner list that joins several values, remove that whole inner list. Do so even if that leaves []. ' +
      'Use lower case in the other fields',
  ];
}

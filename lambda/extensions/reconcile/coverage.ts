import type { Source } from '../../authoring/define-sources.ts';
import { UserError } from '../../core/user-error.ts';
import { matchesType } from '../../core/wildcard.ts';
import type { Endpoint, ProviderApi } from './apis/provider-api.ts';

/** How much of a source's traffic the provider's event list shows. */
export interface Coverage {
  /** The endpoints whose events are listed, enabled ones first. */
  readonly checked: readonly [Endpoint, ...Endpoint[]];
  /** Ways in which events may be lost without appearing in the list. A run with a gap never succeeds. */
  readonly gaps: readonly string[];
}

/** Compares a source with its endpoints' settings. @throws UserError when the list shows none of the source's events. */
export function coverageOf(source: Source, api: ProviderApi, own: readonly Endpoint[]): Coverage {
  const connectGaps = own
    .filter(({ isConnect }) => isConnect === true)
    .map(
      ({ id }) =>
        `${id} is a Connect endpoint, whose events ${api.title} does not list. Give it a source that is not reconciled.`,
    );
  const listed = own.filter(({ isConnect }) => isConnect !== true);
  const enabled = listed.filter(({ isDisabled }) => isDisabled !== true);
  const [first, ...rest] = new Set([...enabled, ...listed]);
  if (first === undefined) throw new UserError(connectGaps.join(' '));
  return {
    checked: [first, ...rest],
    gaps: [
      ...modeGaps(source, first),
      ...connectGaps,
      ...(enabled.length === 0 ? [`The endpoint is disabled. Enable it at ${api.title}.`] : []),
      ...typeGaps(source, api, enabled.length === 0 ? listed : enabled),
    ],
  };
}

function modeGaps({ name, provider: { only } }: Source, { isLive }: Endpoint): readonly string[] {
  if (isLive === undefined || only?.is === isLive) return [];
  if (only === undefined) {
    return isLive ? [] : ['The API key is for test mode, so live events were not checked. Use a live key.'];
  }
  const [has, needs] = isLive ? ['live', 'test'] : ['test', 'live'];
  throw new UserError(
    `The API key is for ${has} mode, but source "${name}" accepts only ${needs} events. Use a ${needs} key, or change the preset's mode.`,
  );
}

function typeGaps({ rules }: Source, api: ProviderApi, endpoints: readonly Endpoint[]): readonly string[] {
  const subscribed = endpoints.flatMap(({ types }) => types);
  const isSubscribed = (key: string): boolean => {
    const needed = api.subscriptionOf === undefined ? key : api.subscriptionOf(key);
    return needed === undefined || subscribed.some((type) => matchesType(type, needed) || matchesType(needed, type));
  };
  const unlisted = [...rules.keys()].filter((key) => api.unlistedTypes?.test(key) === true);
  const unsent = [...rules.keys()].filter((key) => !unlisted.includes(key) && !isSubscribed(key));
  return [
    ...(unlisted.length === 0
      ? []
      : [`${api.title} does not list these handled types: ${unlisted.join(', ')}. Move them to another source.`]),
    ...(unsent.length === 0
      ? []
      : [`The endpoint is not subscribed to these handled types: ${unsent.join(', ')}. Add them at ${api.title}.`]),
  ];
}

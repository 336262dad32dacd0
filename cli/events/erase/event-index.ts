/** Finds events by what identifies them in a stored body. An identity counts only within its source and tenant. */

export type Identity =
  /** The provider's ID. */
  | { readonly id: string }
  /** The short hash of a body, or of an entry in any batch. */
  | { readonly hash: string }
  /** An entry of one body, by its position or by its hash. The only event of a body has position 0 and no hash. */
  | { readonly bodyHash: string | undefined; readonly position: number | 'all' }
  | { readonly bodyHash: string | undefined; readonly entryHash: string | undefined };

export interface EventIndex<Event> {
  add(source: string, identities: readonly Identity[], event: Event): void;
  /** The events that have one of the identities, once for each match. */
  find(source: string, identities: readonly Identity[]): readonly Event[];
}

export function createEventIndex<Event>(): EventIndex<Event> {
  const events = new Map<string, Event[]>();
  const keyOf = (source: string, identity: Identity): string =>
    JSON.stringify({ source, ...identity }, ['source', 'id', 'hash', 'bodyHash', 'position', 'entryHash']);
  return {
    add(source, identities, event) {
      for (const each of identities) events.getOrInsert(keyOf(source, each), []).push(event);
    },
    find: (source, identities) => identities.flatMap((each) => events.get(keyOf(source, each)) ?? []),
  };
}

/** An inbox row has a body's whole SHA-256, and a history record only its start. */
export const shortHash = (hash: string): string => hash.slice(0, 16);

/** The identities of the hashes that are known. */
export const byHash = (...hashes: readonly (string | undefined)[]): readonly Identity[] =>
  hashes.flatMap((hash) => (hash === undefined || hash === '' ? [] : { hash: shortHash(hash) }));

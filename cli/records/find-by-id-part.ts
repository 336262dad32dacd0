/**
 * Finds events by one part of their composite event ID, typically the ID that the provider shows, or by their ID
 * without their tenant. Neither is indexed, so the search reads the keys in history's time index, or scans the inbox if history is off.
 */

import { HISTORY } from '../../lambda/contract.ts';
import { inboxEventId } from '../../lambda/core/inbox/inbox-key.ts';
import { type SourceName, splitTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { eventPartitions, positionAt } from '../../lambda/extensions/history/records/timeline.ts';
import { hasIdPart } from '../../lambda/providers/engine/event-id.ts';
import type { OperatorHistory } from '../aws/operator-history.ts';
import { hasTenants } from '../base/known-source.ts';
import { splitSourceFilter } from '../base/source-filter.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';
import type { EventServices } from './event-services.ts';
import { splitKey } from './event-summary.ts';
import { mayHaveCompositeIds } from './find-event.ts';
import type { EventFilter } from './search-history.ts';

const PAGE_SIZE = 1000;

/**
 * The most events to return. A provider's ID matches only a few events, so a part with more matches, such as a topic,
 * is not an ID.
 */
const MAX_MATCHES = 50;

/** The most inbox pages to scan. For a longer scan, use `inbox show`, which asks for confirmation. */
const MAX_INBOX_PAGES = 5;

/** The scope of a search for an ID part. */
export interface PartSearch extends Pick<EventFilter, 'source' | 'tenant' | 'from' | 'to'> {
  /** Pages of 1,000 keys to read from each index partition, newest first. @default all */
  readonly maxPages?: number;
  /**
   * Also scans the inbox if history has no match, because the event may have arrived before history was enabled, or its
   * history write may still be queued.
   */
  readonly fallsBackToInbox?: boolean;
}

/** The events whose IDs contain the part. */
export interface PartMatches {
  readonly ids: readonly ReturnType<typeof splitKey>[];
  /** False if the search stopped early, so that there may be more. */
  readonly isComplete: boolean;
}

type ReadKeys = (cursor: string | undefined) => Promise<{ keys: readonly string[]; next: string | undefined }>;

/** Reads no keys unless a selected source has composite IDs, or has tenants and the search names none. */
export async function findByIdPart(
  { deployment, history, inbox }: EventServices,
  part: string,
  search: PartSearch,
): Promise<PartMatches> {
  const definitions = await deployedSources(deployment);
  const { source: only, tenant } = splitSourceFilter(search);
  const isComposite = (name: SourceName): boolean =>
    deployment.sourceNames.includes(name) && mayHaveCompositeIds(definitions?.get(name));
  const sources = (only === undefined ? deployment.sourceNames : [only]).filter(
    (name) => isComposite(name) || (tenant === undefined && hasTenants(deployment, name)),
  );
  const wholeIds = [part, inboxEventId(part)];
  function isMatch(key: string): boolean {
    const { source: qualified, eventId } = splitKey(key);
    const { source, tenant: has } = splitTenant(qualified);
    if (!sources.includes(source) || has !== (tenant ?? has)) return false;
    return (has !== undefined && wholeIds.includes(eventId)) || (isComposite(source) && hasIdPart(eventId, part));
  }
  const found = new Set<string>();

  async function collect(read: ReadKeys, maxPages = Infinity): Promise<boolean> {
    let cursor: string | undefined;
    for (let page = 0; page < maxPages && found.size <= MAX_MATCHES; page += 1) {
      const { keys, next } = await read(cursor);
      for (const key of keys.filter(isMatch)) found.add(key);
      if (next === undefined) return true;
      cursor = next;
    }
    return false;
  }

  const readInbox: ReadKeys = async (cursor) => {
    const { rows, lastKey } = await inbox.scanPage(cursor, PAGE_SIZE);
    return { keys: rows.map((row) => (row.kind === 'row' ? row.record.row.key : row.key)), next: lastKey };
  };
  const isRecorded = (name: SourceName): boolean => history !== undefined && definitions?.get(name)?.history !== false;
  const readers = history !== undefined && sources.some(isRecorded) ? indexReaders(history, search) : [];
  const finished = await Promise.all([
    ...readers.map((read) => collect(read, search.maxPages)),
    sources.every(isRecorded) || collect(readInbox, MAX_INBOX_PAGES),
  ]);
  if (search.fallsBackToInbox === true && found.size === 0 && readers.length > 0 && sources.every(isRecorded))
    finished.push(await collect(readInbox, MAX_INBOX_PAGES));
  return {
    ids: [...found].sort().slice(0, MAX_MATCHES).map(splitKey),
    isComplete: !finished.includes(false) && found.size <= MAX_MATCHES,
  };
}

const indexReaders = (history: OperatorHistory, { from, to }: PartSearch): readonly ReadKeys[] =>
  eventPartitions().map((partition) => async (cursor) => {
    const entries = await history.query({
      index: HISTORY.timeIndex,
      partition,
      from: positionAt(from ?? 0),
      to: cursor ?? (to === undefined ? undefined : positionAt(to + 1)),
      newestFirst: true,
      limit: PAGE_SIZE,
    });
    return { keys: entries.map(({ key }) => key), next: entries[PAGE_SIZE - 1]?.position };
  });

/** Lists the bodies that are stored apart from records: in history, and in the bucket of bodies. */
import { HISTORY } from '../../lambda/contract.ts';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { partitionsOf } from '../../lambda/extensions/history/records/timeline.ts';
import type { StoredEvent } from '../aws/operator-history.ts';
import type { HistoryServices } from './event-services.ts';

export interface BodyPlace {
  /** Its ID in history, or its key in the bucket. */
  readonly id: string;
  /** With its tenant, if it has one. */
  readonly source: string;
  /** Whether it is in the bucket of bodies, to which queue messages point. */
  readonly isQueued: boolean;
  /** The short hash of its bytes. Only a key in the bucket has it. */
  readonly hash?: string | undefined;
  /** Only an ID in history has it. */
  readonly receivedAt?: EpochMs;
}

const KEYS_PER_QUERY = 1000;

/** Reads only keys. History's bodies include their tombstones. */
export async function listBodies({ history }: HistoryServices): Promise<readonly BodyPlace[]> {
  const places: BodyPlace[] = [];
  // This reverses `objectPrefixOf`.
  const add = (id: string, place: Omit<BodyPlace, 'id' | 'source'>) =>
    places.push({ ...place, id, source: id.slice(0, id.lastIndexOf('/')).replace('/tenant-', '/') });
  async function read(partition: string): Promise<void> {
    for (let from: string | undefined = '0'; from !== undefined;) {
      const page = await history.query({ index: HISTORY.timeIndex, partition, from, limit: KEYS_PER_QUERY });
      for (const { key } of page)
        add(key, { isQueued: false, receivedAt: epochMs(Number(/(\d+)-\w+$/.exec(key)?.[1])) });
      from = page.length < KEYS_PER_QUERY ? undefined : `${page.at(-1)?.position}0`;
    }
  }
  await Promise.all(partitionsOf('bodies').map(read));
  for (const key of await history.queuedBodies.list()) {
    const [, hash] = /\/([\da-f]{16})[\da-f]{48}$/.exec(key) ?? [];
    if (hash !== undefined) add(key, { isQueued: true, hash });
  }
  return places;
}

/** Reads one page of bodies in bulk. The returned function gives `undefined` for a body that is gone. */
export async function loadBodies(
  { history }: HistoryServices,
  page: readonly BodyPlace[],
): Promise<(at: BodyPlace) => Promise<StoredEvent | 'damaged' | undefined>> {
  const load = await history.loadBodies(page.flatMap(({ id, isQueued }) => (isQueued ? [] : id)));
  return async ({ id, source, isQueued }) => {
    const bytes = await (isQueued ? history.queuedBodies.get(id) : load(id));
    if (bytes === undefined || bytes === 'damaged') return bytes;
    const envelope = { source, eventId: '', types: [''], receivedAt: epochMs(0), headers: {} } as const;
    return { ...envelope, contentEncoding: encodingOf(bytes), body: { kind: 'inline', bytes } };
  };
}

/**
 * Only a record has the `Content-Encoding`, so it is recognized by the header. Text that looks like one fails to inflate,
 * and is then read as it is.
 *
 * @see https://www.rfc-editor.org/rfc/rfc1950#section-2.2
 */
const encodingOf = ([first = 0]: Uint8Array): string | undefined =>
  first === 0x1f ? 'gzip' : first % 16 === 8 ? 'deflate' : undefined;

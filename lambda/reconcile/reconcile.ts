/**
 * Reconcile: what the provider sent is what was applied.
 *
 * The provider's list is read a page at a time, and the inbox a hundred events at a time, whatever the pages hold. Of an
 * applied event only its count is kept; of the others as many are kept as a person may want to see, so the memory does not
 * grow with the length of the list.
 */
import type { ReadRecords } from '../adapters/dynamodb/read-records.ts';
import type { Source } from '../authoring/define-sources.ts';
import { stringifyJson } from '../core/encoding/json.ts';
import type { InboundEvent } from '../core/event.ts';
import { MAX_KEYS_AT_ONCE } from '../core/inbox/inbox-record.ts';
import type { Clock } from '../core/ports.ts';
import type { EpochMs } from '../core/time.ts';
import type { Endpoint, Period, ProviderApi, SentEvent } from '../providers/engine/provider-api.ts';
import { typesAt } from '../providers/engine/read-location.ts';
import { identify } from '../receive/identify.ts';
import { type Fate, type FateName, fateOfRow, fateWithoutRow, type OtherPlaces } from './fate.ts';
import type { ProviderClient } from './provider-client.ts';

/** An event that was sent and is not applied. */
export interface Unapplied {
  /** As the inbox calls it; of one that nobody can name, as the provider does. */
  readonly eventId: string;
  readonly type: string;
  readonly sentAt: EpochMs;
  readonly handle: SentEvent['handle'];
  readonly fate: Fate;
}

export interface Reconciled {
  readonly sent: number;
  readonly counts: ReadonlyMap<FateName, number>;
  /** As the provider lists them, as far as they are kept; without those that have no handler. */
  readonly unapplied: readonly Unapplied[];
  /** Events without a handler, by type. */
  readonly ignored: ReadonlyMap<string, number>;
}

/** More than anybody reads, and little to keep. */
const MOST_KEPT = 10_000;

export interface ReconcileDeps {
  readonly source: Source;
  readonly api: ProviderApi;
  readonly endpoint: Endpoint;
  readonly client: Pick<ProviderClient, 'get'>;
  readonly inbox: { readonly readMany: ReadRecords };
  readonly places: OtherPlaces;
  readonly clock: Pick<Clock, 'now'>;
  readonly interruption: AbortSignal;
  readonly onProgress: (sent: number) => void;
}

/**
 * Changes nothing.
 *
 * @returns `undefined` when it was interrupted: of half a list nothing can be told.
 * @throws UserError when provider or inbox cannot be asked.
 */
export async function reconcile(deps: ReconcileDeps, period: Period): Promise<Reconciled | undefined> {
  const { source, inbox, places, clock, interruption, onProgress } = deps;
  const counts = new Map<FateName, number>();
  const ignored = new Map<string, number>();
  const unapplied: Unapplied[] = [];
  let sent = 0;
  for await (const batch of inBatches(sentEvents(deps, period), MAX_KEYS_AT_ONCE)) {
    const named = batch.map((each) => ({ ...each, ...nameOf(source, each) }));
    const rows = await inbox.readMany(named.flatMap(({ event }) => (event === undefined ? [] : [event.key])));
    for (const { event, problem, sentAt, handle, isAcknowledged } of named) {
      const row = event === undefined ? undefined : rows.get(event.key);
      let fate: Fate;
      if (event === undefined) fate = { is: 'refused', why: problem };
      else if (row !== undefined) fate = fateOfRow(row, clock.now());
      else fate = await fateWithoutRow(source, event, isAcknowledged, clock.now(), places);
      const type = event?.types[0] ?? 'of no type';
      addOne(counts, fate.is);
      if (fate.is === 'ignored') addOne(ignored, type);
      else if (fate.is !== 'applied' && unapplied.length < MOST_KEPT) {
        unapplied.push({ eventId: event?.eventId ?? handle, type, sentAt, handle, fate });
      }
    }
    // At the end, because the look into the DLQ may have been broken off.
    if (interruption.aborted) return undefined;
    sent += batch.length;
    onProgress(sent);
  }
  return { sent, counts, unapplied, ignored };
}

function addOne<Name>(counts: Map<Name, number>, name: Name): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

type Named =
  | { readonly event: InboundEvent; readonly problem?: never }
  | { readonly event: undefined; readonly problem: string };

/** Names an event as the receiver does when it comes. */
function nameOf(source: Source, { headers, body, sentAt }: SentEvent): Named {
  const bytes = Buffer.from(stringifyJson(body));
  const identified = identify(source, { headers, body: bytes, receivedAt: sentAt }, bytes);
  if (identified.kind !== 'identified') {
    return { event: undefined, problem: identified.kind === 'malformed' ? identified.reason : 'it is too large' };
  }
  const [item] = identified.items;
  if (item?.kind === 'event') return { event: item.event };
  return { event: undefined, problem: item?.reason ?? 'it has no event' };
}

/** What the endpoint was sent. One page is asked for when the one before it is done with. */
async function* sentEvents(
  { source, api, client, endpoint }: Pick<ReconcileDeps, 'source' | 'api' | 'client' | 'endpoint'>,
  period: Period,
): AsyncIterable<readonly SentEvent[]> {
  const { types = ['*'], madeAt = 0 } = endpoint;
  const isSent = ({ headers, body, sentAt }: SentEvent): boolean =>
    sentAt >= madeAt &&
    (types.includes('*') || typesAt(source.provider, headers, body).some((type) => types.includes(type)));
  for (let path: string | undefined = api.firstPage(endpoint, period); path !== undefined; ) {
    const { events, next } = api.readPage(await client.get(path), period);
    yield events.filter(isSent);
    path = next;
  }
}

/** The same events in lists of this length, but for the last one. */
async function* inBatches<T>(lists: AsyncIterable<readonly T[]>, length: number): AsyncIterable<readonly T[]> {
  let held: readonly T[] = [];
  for await (const list of lists) {
    held = [...held, ...list];
    while (held.length >= length) {
      yield held.slice(0, length);
      held = held.slice(length);
    }
  }
  if (held.length > 0) yield held;
}

/**
 * Compares the provider's event list with the inbox, a hundred events at a time. Applied and ignored events are only counted, so
 * memory grows with the number of unapplied events, not with the list.
 */
import type { ReadRecords } from '../../adapters/dynamodb/read-records.ts';
import type { Source } from '../../authoring/define-sources.ts';
import { stringifyJson } from '../../core/encoding/json.ts';
import type { InboundEvent } from '../../core/event.ts';
import { type ListedRow, MAX_KEYS_AT_ONCE } from '../../core/inbox/inbox-record.ts';
import type { Clock } from '../../core/ports.ts';
import { type EpochMs, seconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import { identify } from '../../identity/identify.ts';
import { isKeptWithoutRule, isWanted, ruleFor } from '../../identity/rule-for.ts';
import type { Period, ProviderApi, SentEvent } from './apis/provider-api.ts';
import { type Coverage, coverageOf } from './coverage.ts';
import type { Endpoints } from './endpoint.ts';
import {
  DISCARDED,
  type OtherPlaces,
  outcomeOfRow,
  outcomeWithoutRow,
  type ReconcileOutcome,
  type ReconcileStatus,
} from './event-status.ts';
import { type ListedEvent, listEvents, routeOf, versionProblemOf } from './list-events.ts';
import type { ProviderClient } from './provider-client.ts';
import { type Evidence, reasonForDoubt, recordedSinceMs } from './resend-safety.ts';

/** A listed event that is neither applied nor ignored. */
export interface Unapplied extends Pick<ListedEvent, 'sentAt' | 'handle' | 'endpoint' | 'delivery' | 'failedStatus'> {
  /** The inbox's ID, or the provider's if the event cannot be identified. */
  readonly eventId: string;
  readonly type: string;
  /** See {@link routeOf}. */
  readonly route: string;
  /** Whether the receiver acknowledges this event before writing its inbox record. */
  readonly isQueuedFirst: boolean;
  readonly outcome: ReconcileOutcome;
}

export interface Reconciled extends Coverage, Pick<Evidence, 'recordedSinceMs'> {
  readonly sent: number;
  readonly counts: ReadonlyMap<ReconcileStatus, number>;
  /** In the provider's order. */
  readonly unapplied: readonly Unapplied[];
  /** The number of ignored events by type. */
  readonly ignored: ReadonlyMap<string, number>;
  /** How many ignored events have a handler now. */
  readonly backfillable: number;
  /** When the oldest event that arrived late or not at all was sent, or infinity. */
  readonly failedSinceMs: number;
  /** The {@link routeOf} each event that arrived late or not at all. */
  readonly failedRoutes: ReadonlySet<string>;
}

/** The fields of a history record that say whether its event was received. */
interface RecordedState {
  readonly state: string;
  /** Until this time, an `accepted` event without an inbox row was never claimed. */
  readonly earlyUntil?: EpochMs | undefined;
}

export interface ReconcileDeps {
  readonly source: Source;
  readonly api: ProviderApi;
  readonly endpoints: Endpoints;
  readonly client: Pick<ProviderClient, 'get'>;
  readonly inbox: { readonly readMany: ReadRecords };
  /** `undefined` when event history is off. */
  readonly history: { readMany(keys: readonly string[]): Promise<ReadonlyMap<string, RecordedState>> } | undefined;
  readonly places: OtherPlaces;
  /** When the receiver was first deployed, if known. */
  readonly createdAt?: EpochMs | undefined;
  readonly clock: Pick<Clock, 'now'>;
  readonly interruption: AbortSignal;
  readonly onProgress: (sent: number) => void;
}

/**
 * Finds the status of every event of a period. Writes nothing.
 *
 * @param failedUntil Extends the period for events whose delivery failed.
 * @returns `undefined` if interrupted, because a partial list proves nothing.
 * @throws UserError when the provider or the inbox cannot be read.
 */
export async function reconcile(
  deps: ReconcileDeps,
  period: Period,
  failedUntil: EpochMs = period.to,
): Promise<Reconciled | undefined> {
  const { source, api, endpoints, places, createdAt, clock, interruption, onProgress } = deps;
  const coverage = coverageOf(source, api, endpoints.own);
  const counts = new Map<ReconcileStatus, number>();
  const ignored = new Map<string, number>();
  const provisional: Unapplied[] = [];
  let listed = 0;
  let sent = 0;
  let backfillable = 0;
  let sinceMs = Number.POSITIVE_INFINITY;
  const failed = { failedRoutes: new Set<string>(), failedSinceMs: Number.POSITIVE_INFINITY };
  const addFailure = (route: string, sentAt: EpochMs): void => {
    failed.failedRoutes.add(route);
    failed.failedSinceMs = Math.min(failed.failedSinceMs, sentAt);
  };
  const events = listEvents({ ...deps, ...coverage, ...endpoints }, { ...period, to: failedUntil });
  const isChecked = ({ sentAt, delivery }: ListedEvent): boolean => sentAt < period.to || delivery === 'unacknowledged';
  for await (const batch of inBatches(events, isChecked)) {
    for await (const each of lookUp(deps, batch)) {
      const problem = versionProblemOf(deps, each);
      if (problem !== undefined) throw new UserError(problem);
      if (wentToOtherCode(deps, each)) continue;
      sent += 1;
      const { event, row, outcome, sentAt, handle, endpoint, delivery } = each;
      const type = event?.types[0] ?? 'of no type';
      if (arrivalOf(each) === 'late') addFailure(routeOf(each), sentAt);
      sinceMs = Math.min(sinceMs, recordedSinceMs(row, clock.now()));
      if (outcome.is === 'ignored') {
        addOne(ignored, type);
        if (event !== undefined && ruleFor(source, event) !== undefined) backfillable += 1;
      }
      if (outcome.is === 'applied' || outcome.is === 'ignored') addOne(counts, outcome.is);
      else {
        const isQueuedFirst = source.process === 'queued' || (event !== undefined && isKeptWithoutRule(source, event));
        provisional.push({
          eventId: event?.eventId ?? handle,
          type,
          sentAt,
          handle,
          endpoint,
          delivery,
          failedStatus: each.failedStatus,
          route: routeOf(each),
          isQueuedFirst,
          outcome,
        });
      }
    }
    // Checked last, because an interruption may have cut the DLQ scan short.
    if (interruption.aborted) return undefined;
    listed += batch.length;
    onProgress(listed);
  }
  const evidence = { source, now: clock.now(), window: places.window, createdAt, recordedSinceMs: sinceMs };
  const unapplied = markUnconfirmed(markQueued(provisional, places.queued), evidence);
  for (const { outcome, route, sentAt } of unapplied) {
    addOne(counts, outcome.is);
    if (outcome.is === 'missing' || outcome.is === 'unconfirmed') addFailure(route, sentAt);
  }
  return { ...coverage, sent, counts, unapplied, ignored, backfillable, ...failed, recordedSinceMs: sinceMs };
}

/** Yields the events of a period with their provisional statuses, newest first. */
export async function* lookUpPeriod(deps: ReconcileDeps, period: Period): AsyncIterable<LookedUp> {
  const listing = { ...deps, ...coverageOf(deps.source, deps.api, deps.endpoints.own), ...deps.endpoints };
  for await (const batch of inBatches(listEvents(listing, period))) yield* lookUp(deps, batch);
}

/**
 * The source's `parkBefore`, if history records its events. Otherwise an event that this receiver acknowledged and
 * parked leaves no trace once SQS has deleted its dead letter, so it would pass for one that other code received.
 */
export const leftOutBefore = ({ source, history }: Pick<ReconcileDeps, 'source' | 'history'>): EpochMs | undefined =>
  history === undefined || source.history === false ? undefined : source.parkBefore;

/** Whether the event was delivered before `parkBefore`, and not to this receiver. A failed delivery is still checked. */
export const wentToOtherCode = (deps: ReconcileDeps, { sentAt, delivery, outcome }: LookedUp): boolean =>
  sentAt < (leftOutBefore(deps) ?? 0) && delivery === 'acknowledged' && outcome.is === 'missing';

/** A first delivery takes seconds, so a longer delay suggests a retry or a resend. */
const LATE_AFTER = seconds(300);

/** `undefined` without a row, or if the row belongs to an earlier event with the same custom ID. */
export function arrivalOf({ row, sentAt }: Pick<LookedUp, 'row' | 'sentAt'>): 'on-time' | 'late' | undefined {
  if (row?.kind !== 'row' || row.record.row.receivedAt < sentAt - LATE_AFTER) return undefined;
  return row.record.row.receivedAt > sentAt + LATE_AFTER ? 'late' : 'on-time';
}

export type LookedUp = ListedEvent &
  Named & { readonly row?: ListedRow | undefined; readonly outcome: ReconcileOutcome };

async function* lookUp(
  { source, inbox, history, places, clock }: ReconcileDeps,
  batch: readonly ListedEvent[],
): AsyncIterable<LookedUp> {
  const named = batch.map((each) => ({ ...each, ...nameOf(source, each) }));
  const events = named.flatMap(({ event }) => event ?? []);
  const rows = await inbox.readMany(events.map(({ key }) => key));
  const open = events.filter((event) => isWanted(source, event) && isAbsentOrParked(rows.get(event.key)));
  const records = open.length === 0 ? undefined : await history?.readMany([...new Set(open.map(({ key }) => key))]);
  for (const each of named) {
    if (each.event === undefined) {
      yield { ...each, outcome: { is: 'refused', why: each.problem } };
      continue;
    }
    const row = rows.get(each.event.key);
    const { state, earlyUntil = 0 } = records?.get(each.event.key) ?? {};
    const recorded = state === 'accepted' && clock.now() < earlyUntil ? undefined : state;
    if (row === undefined)
      yield { ...each, outcome: await outcomeWithoutRow(source, each.event, recorded, clock.now(), places) };
    else yield { ...each, row, outcome: recorded === 'discarded' ? DISCARDED : outcomeOfRow(row, clock.now()) };
  }
}

const isAbsentOrParked = (listed: ListedRow | undefined): boolean =>
  listed === undefined || (listed.kind === 'row' && listed.record.row.status === 'parked');

/**
 * Changes `missing` to `queued` for acknowledged events that may still be in the events queue, but only if the queue
 * holds enough messages to account for all of them.
 */
function markQueued(events: readonly Unapplied[], depth: number): readonly Unapplied[] {
  const mayWait = ({ outcome, delivery, isQueuedFirst }: Unapplied): boolean =>
    outcome.is === 'missing' && delivery === 'acknowledged' && isQueuedFirst;
  if (events.filter(mayWait).length > depth) return events;
  const outcome: ReconcileOutcome = { is: 'queued', why: `it may be among the ${depth} in the events queue` };
  return events.map((event) => (mayWait(event) ? { ...event, outcome } : event));
}

/**
 * Changes `missing` to `unconfirmed` for events that may have been applied. Events that share an ID are the same change,
 * so a reason to doubt one of them applies to all of them.
 */
function markUnconfirmed(events: readonly Unapplied[], evidence: Evidence): readonly Unapplied[] {
  const doubts = new Map<string, string>();
  for (const event of events) {
    const doubt = event.outcome.is === 'missing' ? reasonForDoubt(event, evidence) : event.outcome.why;
    if (doubt !== undefined) doubts.set(event.eventId, doubt);
  }
  return events.map((event) => {
    const why = event.outcome.is === 'missing' ? doubts.get(event.eventId) : undefined;
    return why === undefined ? event : { ...event, outcome: { is: 'unconfirmed', why } };
  });
}

function addOne<Name>(counts: Map<Name, number>, name: Name): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

type Named =
  { readonly event: InboundEvent; readonly problem?: never } | { readonly event: undefined; readonly problem: string };

/** Identifies an event as the receiver would. */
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

async function* inBatches<T>(
  items: AsyncIterable<T>,
  keep: (item: T) => boolean = () => true,
): AsyncIterable<readonly T[]> {
  const batch: T[] = [];
  for await (const item of items) {
    if (keep(item)) batch.push(item);
    if (batch.length === MAX_KEYS_AT_ONCE) yield batch.splice(0);
  }
  if (batch.length > 0) yield batch;
}

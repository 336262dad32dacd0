/**
 * A route's responses to forwarded attempts. A response's metadata is part of the history record. Its body is payload,
 * and is stored in a numbered attribute, its slot, so that a write can add one body without reading the others.
 */
import type { RouteResponse } from '../../../core/ports.ts';
import type { EpochMs } from '../../../core/time.ts';

/** A response as the history record keeps it. */
export interface RecordedResponse extends Omit<RouteResponse, 'bodyBase64'> {
  /** Equals the time of the attempt's failure, if it failed. */
  readonly at: EpochMs;
  readonly attempt: number;
  /** Absent if the body was empty. */
  readonly slot?: number | undefined;
}

/** The response of an attempt that has ended. */
export type AttemptResponse = RouteResponse & Pick<RecordedResponse, 'at' | 'attempt'>;

/**
 * The numbers of the attributes (slots) that hold response bodies, one for each failure that a record keeps. There are
 * few of them because every write is billed for the size of the whole item.
 */
export const RESPONSE_SLOTS: readonly number[] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];

/** The response body to write to each numbered attribute (slot). `undefined` empties the slot. */
export type SlotWrites = ReadonlyMap<number, Uint8Array | undefined>;

export const EMPTY_ALL_SLOTS: SlotWrites = new Map(RESPONSE_SLOTS.map((slot) => [slot, undefined]));

export const isSuccess = ({ status = 0 }: Pick<RouteResponse, 'status'>): boolean => status >= 200 && status < 300;

/**
 * Adds a response to a list that is sorted by time. A full list drops its oldest failure before any 2xx response, which
 * shows that the route may have applied the event.
 *
 * @returns `responses` itself if nothing changes.
 */
export function addResponse(
  responses: readonly RecordedResponse[],
  { bodyBase64, ...added }: AttemptResponse,
): readonly RecordedResponse[] {
  if (responses.some(({ at, attempt }) => at === added.at && attempt === added.attempt)) return responses;
  const all = [...responses, added].toSorted((a, b) => a.at - b.at);
  const dropped =
    all.length > RESPONSE_SLOTS.length ? (all.slice(0, -1).find((each) => !isSuccess(each)) ?? all[0]) : undefined;
  if (dropped === added) return responses;
  const used = responses.flatMap((each) => (each === dropped ? [] : (each.slot ?? [])));
  const slot = bodyBase64 === '' ? undefined : RESPONSE_SLOTS.find((each) => !used.includes(each));
  return all.filter((each) => each !== dropped).map((each) => (each === added ? { ...added, slot } : each));
}

/** The slots to write when {@link addResponse} has turned `before` into `after`. */
export function slotWrites(
  before: readonly RecordedResponse[],
  after: readonly RecordedResponse[],
  { bodyBase64 }: AttemptResponse,
): SlotWrites {
  const writes = new Map<number, Uint8Array | undefined>();
  for (const each of before) if (each.slot !== undefined && !after.includes(each)) writes.set(each.slot, undefined);
  const slot = after.find((each) => !before.includes(each))?.slot;
  if (slot !== undefined) writes.set(slot, Buffer.from(bodyBase64, 'base64'));
  return writes;
}

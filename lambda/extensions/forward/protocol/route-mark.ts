/**
 * The route mark is the response header by which `db.route` tells `forward` what happened: `v1 <kind> [<detail>]`. It
 * holds fixed words and numbers only, so `forward` can log it without logging the application's data.
 */

/** The name of the response header. */
export const ROUTE_MARK_HEADER = 'oncehook-route';

const PLAIN_KINDS = ['applied', 'already-applied', 'rolled-back', 'busy', 'database-unavailable', 'ready'] as const;

/** What `db.route` did with a request. Only `applied`, `already-applied` and `ready` come with a 2xx status. */
export type RouteMark =
  /**
   * `rolled-back`: the route threw or returned another status. `busy`: too many transactions, or lock contention.
   * `ready`: the response to a probe, if the tables are usable.
   */
  | { readonly kind: (typeof PLAIN_KINDS)[number] }
  /** The database has seen a higher epoch for the lock key. `epoch` is the stored one. */
  | { readonly kind: 'lower-epoch'; readonly epoch: number }
  /**
   * `rejected`: the forwarding header is invalid. `misconfigured`: the application needs a fix. `reason` is lowercase
   * letters, digits and hyphens. It is an open set, because the application may run a later release.
   */
  | { readonly kind: 'rejected' | 'misconfigured'; readonly reason: string };

/** Returns the header's value. */
export function encodeRouteMark(mark: RouteMark): string {
  if (mark.kind === 'lower-epoch') return `v1 ${mark.kind} ${mark.epoch}`;
  return 'reason' in mark ? `v1 ${mark.kind} ${mark.reason}` : `v1 ${mark.kind}`;
}

/** Returns `undefined` for a missing or unknown mark, in which case the status alone decides. */
export function decodeRouteMark(value: string | undefined): RouteMark | undefined {
  const [, kind, detail = ''] = /^v1 ([a-z-]+)(?: ([a-z0-9-]{1,40}))?$/.exec(value ?? '') ?? [];
  // Fifteen digits leave room for the epoch to grow within the safe integers.
  if (kind === 'lower-epoch') return /^\d{1,15}$/.test(detail) ? { kind, epoch: Number(detail) } : undefined;
  if (kind === 'rejected' || kind === 'misconfigured') return { kind, reason: detail };
  const plain = PLAIN_KINDS.find((known) => known === kind);
  return plain === undefined ? undefined : { kind: plain };
}

/**
 * The response headers by which `db.route` reports how a route behaved. They are separate from the `oncehook-route`
 * header, which `forward` parses strictly. They hold fixed words only, so `forward` can store and
 * log them.
 */

/** The name of the response header that lists an event's warnings, separated by commas. */
export const ROUTE_WARNINGS_HEADER = 'oncehook-warnings';

/**
 * The name of the response header that is present, with the value `writes`, if the route's writes did not commit.
 * `forward` stores this fact and includes it in later requests, which may reach another instance of the application.
 */
export const ROUTE_ROLLBACK_HEADER = 'oncehook-rollback';

/**
 * The name of the response header that is present, with the value `none`, if no statement of the route joined the
 * event's transaction. It is not a warning, because a correct route may have nothing to do for an event.
 */
export const ROUTE_STATEMENTS_HEADER = 'oncehook-statements';

/** Bounds what an application can add to an inbox row. */
const MAX_WARNINGS = 16;

/** Returns the header's value. */
export const encodeRouteWarnings = (warnings: Iterable<string>): string => [...new Set(warnings)].join(',');

/**
 * Parses the header's value. Unknown warnings are kept, because the application may run a later release. Malformed
 * entries are dropped.
 */
export function decodeRouteWarnings(value: string | undefined): readonly string[] {
  const words = (value ?? '').split(',').map((word) => word.trim());
  return [...new Set(words.filter((word) => /^[a-z][a-z0-9-]{0,39}$/.test(word)))].slice(0, MAX_WARNINGS);
}

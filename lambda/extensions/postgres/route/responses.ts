/**
 * The responses of `db.route`. Each has a header, called the mark, that states the outcome. `forward` reads only that
 * header, so details go to the application's log.
 */
import { describeFailure } from '../../../core/failure.ts';
import { DATABASE_UNAVAILABLE, RETRY_WROTE_NOTHING } from '../../../core/handler/sql-handler.ts';
import { encodeRouteMark, ROUTE_MARK_HEADER, type RouteMark } from '../../forward/protocol/route-mark.ts';
import { isNamed } from '../transaction/errors.ts';
import { DATABASE_BUSY } from '../transaction/retry.ts';

/** Where a route logs. */
export type RouteLog = Pick<Console, 'warn' | 'error'>;

const STATUS: Readonly<Record<RouteMark['kind'], number>> = {
  applied: 200,
  ready: 200,
  'already-applied': 200,
  rejected: 401,
  'lower-epoch': 409,
  'rolled-back': 500,
  misconfigured: 500,
  busy: 503,
  'database-unavailable': 503,
};

/**
 * Adds the mark header to a copy of `response`, whose own headers may be immutable. The default response has the mark
 * as its JSON body.
 */
export function respond(mark: RouteMark, response = Response.json(mark, { status: STATUS[mark.kind] })): Response {
  const headers = new Headers(response.headers);
  headers.set(ROUTE_MARK_HEADER, encodeRouteMark(mark));
  return new Response(response.body, { status: response.status, statusText: response.statusText, headers });
}

const ADVICE = {
  'no-secret': 'No secret is set. Pass the value that forward() signs with as the `secret` option.',
  'not-ambient': 'The database client is not ambient. Wrap the shared client in ambient(), and pass it to the adapter.',
  'body-consumed': 'The request body was already read. Run db.route before any middleware that parses it.',
  'newer-record': 'The record of this event is from a later replay, or from another receiver.',
  'incomplete-record': "The route ended the event's transaction itself, so some of its writes may have committed.",
};

/** Logs how to fix the application, and returns the response that reports the cause. */
export function misconfigured(log: RouteLog, reason: keyof typeof ADVICE): Response {
  log.error(`Oncehook db.route: ${ADVICE[reason]}`);
  return respond({ kind: 'misconfigured', reason });
}

/** The errors that need a fix in the application: the reason, the error's name and a part of its message. */
const REASONS: readonly (readonly [string, string, RegExp?])[] = [
  ['missing-table', DATABASE_UNAVAILABLE, /SQLSTATE (42P01|3F000)/],
  ['schema-version', DATABASE_UNAVAILABLE, /SQLSTATE 42703|schema version/],
  ['permission-denied', DATABASE_UNAVAILABLE, /SQLSTATE 42501/],
  ['no-transactions', DATABASE_UNAVAILABLE, /interactive transactions/],
  ['no-pool', DATABASE_UNAVAILABLE, /fromKysely\(db, pool\)/],
  ['isolation', 'IsolationMismatch'],
  ['transaction-control', 'TransactionControl'],
  ['retry-wrote-nothing', RETRY_WROTE_NOTHING.name],
];

/** Reports a failed transaction. Rethrowing would let the framework's error handler acknowledge the event with a 2xx. */
export function respondToError(log: RouteLog, error: unknown): Response {
  if (isNamed(error, DATABASE_BUSY)) return respond({ kind: 'busy' });
  log.error(
    'Oncehook db.route:',
    describeFailure(error, (stack) => stack),
  );
  const [reason] = REASONS.find(([, name, part]) => isNamed(error, name) && (part?.test(error.message) ?? true)) ?? [];
  if (reason !== undefined) return respond({ kind: 'misconfigured', reason });
  return respond({ kind: isNamed(error, DATABASE_UNAVAILABLE) ? 'database-unavailable' : 'rolled-back' });
}

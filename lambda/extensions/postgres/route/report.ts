/** Collects a route's warnings and rollbacks, logs them, and reports them to the receiver in response headers. */
import type { ForwardedAttempt } from '../../forward/protocol/forward-header.ts';
import {
  encodeRouteWarnings,
  ROUTE_ROLLBACK_HEADER,
  ROUTE_STATEMENTS_HEADER,
  ROUTE_WARNINGS_HEADER,
} from '../../forward/protocol/route-warnings.ts';
import { LATE_QUERY_WARNING, type Observer } from '../transaction/warnings.ts';
import type { RouteLog } from './responses.ts';

/** The report on one request. */
export interface RouteReport extends Observer {
  readonly warnings: Set<string>;
  /** Set if the route is known to have sent no statement in the transaction that applied the event. */
  hasNoStatements: boolean;
  /** Adds the report to a response created by `respond`, whose headers are mutable. */
  addTo(response: Response): Response;
}

/** Returns the function that starts the report on each request to one route. */
export function createReporter(log: RouteLog): (attempt: ForwardedAttempt) => RouteReport {
  let hasLateQueries = false;
  return (attempt) => {
    let hasRolledBack = false;
    const warnings = new Set<string>();
    return {
      warnings,
      hasNoStatements: false,
      warn(warning, message) {
        warnings.add(warning);
        // Log the late-query warning only once, because queries that run after the response are often deliberate.
        if (message === LATE_QUERY_WARNING && hasLateQueries) return;
        hasLateQueries ||= message === LATE_QUERY_WARNING;
        log.warn(`Oncehook db.route: ${warning}: ${message}`);
      },
      followsRollback: attempt.followsRollback === true,
      onRollback() {
        hasRolledBack = true;
      },
      addTo(response) {
        // Remove existing report headers, because the route may have returned another service's response.
        for (const name of [ROUTE_WARNINGS_HEADER, ROUTE_ROLLBACK_HEADER, ROUTE_STATEMENTS_HEADER])
          response.headers.delete(name);
        if (this.hasNoStatements && response.ok) response.headers.set(ROUTE_STATEMENTS_HEADER, 'none');
        if (hasRolledBack) response.headers.set(ROUTE_ROLLBACK_HEADER, 'writes');
        if (warnings.size > 0) response.headers.set(ROUTE_WARNINGS_HEADER, encodeRouteWarnings(warnings));
        return response;
      },
    };
  };
}

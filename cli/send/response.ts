import { OUTCOME_HEADER } from '../../lambda/contract.ts';
import type { HttpResult } from '../../lambda/core/http.ts';
import { type DurationMs, seconds } from '../../lambda/core/time.ts';
import { valueAt } from '../../lambda/core/unknown-value.ts';
import { printable } from '../base/printable.ts';
import { jsonBody } from './json-body.ts';

/** The response to one delivery. */
export interface DeliveryResponse {
  /** The number of the delivery, from 1. */
  readonly n: number;
  readonly status: number;
  /** Absent if the response did not come from Oncehook. */
  readonly outcome: string | undefined;
  /** The event ID, or one ID per event of a batch. */
  readonly eventIds: readonly string[];
  readonly durationMs: DurationMs;
  /** The response's `Retry-After` delay. */
  readonly retryAfter: DurationMs | undefined;
}

/** Whether the response can mean a broken function or a missing permission, unlike a normal 503 such as `in-progress`. */
export const isBroken = ({ status, outcome }: DeliveryResponse): boolean =>
  status >= 500 && [undefined, 'store-unavailable', 'no-secret'].includes(outcome);

/** Parses an untrusted response into fields that are safe to print. */
export function parseResponse(
  n: number,
  received: Extract<HttpResult, { kind: 'answered' }>,
  durationMs: DurationMs,
): DeliveryResponse {
  const body = jsonBody(Buffer.from(received.text));
  const events = valueAt(body, ['events']);
  const outcome = received.headers[OUTCOME_HEADER] ?? valueAt(body, ['outcome']);
  return {
    n,
    status: received.status,
    outcome: typeof outcome === 'string' && /^[a-z-]{1,40}$/.test(outcome) ? outcome : undefined,
    eventIds: (Array.isArray(events) ? events : [body])
      .map((event) => valueAt(event, ['eventId']))
      .filter((eventId) => typeof eventId === 'string')
      .map(printable),
    durationMs,
    retryAfter: readSeconds(received.headers['retry-after']),
  };
}

const readSeconds = (text: string | undefined): DurationMs | undefined =>
  text !== undefined && /^\d{1,6}$/.test(text) ? seconds(Number(text)) : undefined;

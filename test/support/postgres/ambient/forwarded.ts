import { days, epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import {
  FORWARD_HEADER,
  type ForwardedAttempt,
  signForwardHeader,
} from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { ROUTE_MARK_HEADER } from '../../../../lambda/extensions/forward/protocol/route-mark.ts';

export const SECRET = 'whsec_test_only';
export const BODY = '{"amount":10}';

/** A request as `forward` sends it. */
export function aForwardedRequest(attempt: Partial<ForwardedAttempt> = {}, secret = SECRET): Request {
  const request = { headers: { 'x-event': 'paid' }, body: Buffer.from(BODY) };
  const defaults = {
    key: 'shop#evt_1',
    generation: 0,
    deadline: epochMs(Date.now() + 30_000),
    recordExpiresAt: toEpochSeconds(epochMs(Date.now() + days(30))),
  };
  const headers = {
    ...request.headers,
    [FORWARD_HEADER]: signForwardHeader({ ...defaults, ...attempt }, request, secret),
  };
  return new Request('http://127.0.0.1/webhook', { method: 'POST', headers, body: BODY });
}

/** Formats a response's status and its `db.route` result header, such as `200 applied`. */
export const summaryOf = (response: Response): string =>
  `${response.status} ${response.headers.get(ROUTE_MARK_HEADER)?.replace('v1 ', '') ?? 'unmarked'}`;

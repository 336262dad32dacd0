import type { InboundRequest } from '../core/event.ts';
import { sha256Hex } from '../core/inbox/inbox-key.ts';
import { ECHO_HEADER } from '../core/self-test.ts';
import type { HttpResponse } from './respond.ts';

/**
 * Returns the hash of the request body, so that `doctor --deep` can check that the gateway did not change it. The
 * request is unauthenticated, so no data is read or written, and the status is always 401.
 */
export const echo = ({ body }: InboundRequest): HttpResponse => ({
  statusCode: 401,
  headers: { [ECHO_HEADER]: sha256Hex(body) },
  body: '',
});

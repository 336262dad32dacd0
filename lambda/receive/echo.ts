import type { InboundRequest } from '../core/event.ts';
import { sha256Hex } from '../core/inbox/inbox-key.ts';
import { ECHO_HEADER } from '../core/self-test.ts';
import type { HttpResponse } from './respond.ts';

/**
 * Shows `doctor --deep` which bytes came through the gateway. The request is unauthenticated, so nothing is read or
 * written, and the status is never an acknowledgement.
 */
export const echo = ({ body }: InboundRequest): HttpResponse => ({
  statusCode: 401,
  headers: { [ECHO_HEADER]: sha256Hex(body) },
  body: '',
});

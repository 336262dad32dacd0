import type { ClientRequest, IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import type { HttpPost, PostRequest, PostResult } from '../../core/ports.ts';
import { type DurationMs, milliseconds } from '../../core/time.ts';
import { ADDRESS_REFUSED, createCheckedLookup } from './checked-lookup.ts';

/**
 * The most response bytes that are read before the connection is closed. A short response is read completely, so that
 * its server sees no error.
 */
const MAX_RESPONSE_BYTES = 64 * 1024;

/** How much of a response body is kept. It is enough for an error message or the title of a page. */
const BODY_START_BYTES = 1024;

/**
 * The size limit for response headers. Cookies and a content security policy can exceed the Node.js default of 16 KiB,
 * and the request would then count as failed and be repeated.
 */
const MAX_HEADER_BYTES = 128 * 1024;

/** Opens a request, like `https.request`. */
export type OpenRequest = (
  url: URL,
  options: RequestOptions,
  onResponse: (response: IncomingMessage) => void,
) => ClientRequest;

export interface HttpPostOptions {
  /** Checks each IP address before a connection is made to it. */
  readonly isAllowed: (address: string) => boolean;
  /** @default `https.request`, which rejects other protocols */
  readonly open?: OpenRequest;
}

/**
 * Creates an HTTPS POST client. Each request opens its own connection, because a kept-alive connection may be dead
 * after Lambda has frozen the process.
 */
export function createHttpPost({ isAllowed, open = request }: HttpPostOptions): HttpPost {
  const lookup = createCheckedLookup(isAllowed);
  return async (wanted) => {
    const url = new URL(wanted.url);
    const literal = url.hostname.replace(/^\[|\]$/g, '');
    let isConnected = false;
    const startedAt = performance.now();
    const elapsed = () => milliseconds(Math.round(performance.now() - startedAt));
    const failure = (reason: string): PostResult => ({
      kind: 'no-answer',
      reason,
      ...(wanted.connectTimeout !== undefined && !isConnected && { isUnsent: true }),
      ...(wanted.wantsDetails === true && { duration: elapsed() }),
    });
    if (isIP(literal) !== 0 && !isAllowed(literal)) return failure(ADDRESS_REFUSED);
    try {
      return await send(open, url, wanted, lookup, elapsed, () => {
        isConnected = true;
      });
    } catch (error) {
      return failure(codeOf(error));
    }
  };
}

function send(
  open: OpenRequest,
  url: URL,
  wanted: PostRequest,
  lookup: LookupFunction,
  elapsed: () => DurationMs,
  onConnect: () => void,
): Promise<PostResult> {
  const { headers, body, timeout, connectTimeout, wantsDetails, signal } = wanted;
  const { promise, resolve, reject } = Promise.withResolvers<PostResult>();
  let resultSoFar: (() => PostResult) | undefined;

  const sent = open(
    url,
    {
      method: 'POST',
      headers: { ...headers, 'content-length': body.byteLength },
      agent: false,
      lookup,
      rejectUnauthorized: true,
      maxHeaderSize: MAX_HEADER_BYTES,
    },
    (response) => {
      const duration = elapsed();
      const chunks: Buffer[] = [];
      const toResult = (): PostResult => ({
        kind: 'answered',
        status: response.statusCode ?? 0,
        retryAfter: response.headers['retry-after'],
        ...(wantsDetails === true && {
          headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)])),
          bodyStart: Buffer.concat(chunks).subarray(0, BODY_START_BYTES),
          duration,
        }),
      });
      resultSoFar = toResult;
      let readBytes = 0;
      response.on('data', (chunk: Buffer) => {
        if (readBytes < BODY_START_BYTES) chunks.push(chunk);
        readBytes += chunk.byteLength;
        if (readBytes > MAX_RESPONSE_BYTES) response.destroy();
      });
      response.on('error', () => {});
      response.on('close', () => resolve(toResult()));
    },
  );
  // The status counts even if the body is cut off.
  sent.on('error', (error) => (resultSoFar === undefined ? reject(error) : resolve(resultSoFar())));

  const stop = (code: string) => sent.destroy(Object.assign(new Error('the request was ended'), { code }));
  const timer = setTimeout(() => stop('TIMEOUT'), timeout);
  const connectTimer =
    connectTimeout === undefined ? undefined : setTimeout(() => stop('CONNECT_TIMEOUT'), connectTimeout);
  sent.once('socket', (socket) =>
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
      clearTimeout(connectTimer);
      onConnect();
    }),
  );
  const onAbort = () => stop('INVOCATION_ENDED');
  signal.addEventListener('abort', onAbort, { once: true });
  sent.end(body);

  return promise.finally(() => {
    clearTimeout(timer);
    clearTimeout(connectTimer);
    signal.removeEventListener('abort', onAbort);
  });
}

/** Returns the error's code or name. The message is never used, because it may contain the host or parts of the URL. */
function codeOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  return 'code' in error && typeof error.code === 'string' ? error.code : error.name;
}

/**
 * Keeps a Node.js response in memory until the transaction has ended. If a 2xx response were sent before `COMMIT`, the
 * event would be marked as processed while its writes could still be rolled back.
 *
 * To the handler, the response looks sent: `headersSent` and `writableEnded` change as usual, and later changes are
 * ignored.
 */
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import timers from 'node:timers';
import { isObject } from '../../../core/unknown-value.ts';

// Captured at import, before a user's test can install fake timers.
const { setImmediate: nextTurn } = timers;

/** A response whose output is being collected. */
export interface HeldResponse {
  /** Resolves when the handler has ended the response. */
  readonly ended: Promise<void>;
  readonly hasEnded: boolean;
  /**
   * Returns the response that the handler has written. From now on, `finish` and `close` listeners wait for the real
   * events.
   */
  take(): Response;
  /** Calls those listeners early after all, for a handler that is still running after the commit. */
  simulateFinish(): void;
  /** Stops holding the output, and sends `response` in place of the handler's. */
  release(response: Response): Promise<void>;
}

const WITHOUT_BODY: ReadonlySet<number> = new Set([204, 205, 304]);

/** Starts to collect everything that is written to `res`. */
export function holdResponse(res: ServerResponse): HeldResponse {
  const earlierHeaders = res.getHeaders();
  const listeners = watchListeners(res);
  const ended = Promise.withResolvers<void>();
  const chunks: Uint8Array[] = [];
  let head: { readonly status: number; readonly headers: OutgoingHttpHeaders } | undefined;
  let hasEnded = false;

  const writeHead = (status: number, ...rest: unknown[]): ServerResponse => {
    if (head !== undefined) return res;
    res.statusCode = status;
    setHeaders(res, rest.find(isObject) ?? {});
    head = { status, headers: res.getHeaders() };
    return res;
  };
  // Goes through `res`, as Node.js does, because later middleware wraps `writeHead` to add its headers.
  const flushHeaders = (): void => {
    if (head === undefined) res.writeHead(res.statusCode);
  };
  const collect = ([chunk, encoding]: readonly unknown[]): void => {
    if (hasEnded) return;
    flushHeaders();
    if (chunk instanceof Uint8Array) chunks.push(Buffer.from(chunk));
    if (typeof chunk === 'string') chunks.push(Buffer.from(chunk, isEncoding(encoding) ? encoding : 'utf8'));
  };
  const restore = override(res, {
    writeHead,
    flushHeaders,
    write(...args: unknown[]): boolean {
      collect(args);
      process.nextTick(args.find(isCallback) ?? (() => {}));
      return true;
    },
    end(...args: unknown[]): ServerResponse {
      collect(args);
      hasEnded = true;
      ended.resolve();
      listeners.simulateFinish();
      return res.once('finish', args.find(isCallback) ?? (() => {}));
    },
    get headersSent() {
      return head !== undefined;
    },
    get writableEnded() {
      return hasEnded;
    },
  });

  return {
    ended: ended.promise,
    get hasEnded() {
      return hasEnded;
    },
    take() {
      listeners.stop();
      const { status, headers } = head ?? { status: 500, headers: {} };
      return new Response(WITHOUT_BODY.has(status) ? null : Buffer.concat(chunks), {
        status,
        headers: Object.entries(headers).flatMap(([name, value = []]) =>
          [value].flat().map((each): [string, string] => [name, String(each)]),
        ),
      });
    },
    simulateFinish: listeners.resume,
    async release(response) {
      listeners.stop();
      const body = await response.arrayBuffer();
      restore();
      if (res.headersSent) return;
      // Drop the handler's headers: if the commit failed, they describe a body that is not sent.
      for (const name of res.getHeaderNames()) res.removeHeader(name);
      setHeaders(res, earlierHeaders);
      send(res, response, body);
      // Ignore further output of a handler that is still running. It would otherwise get ERR_HTTP_HEADERS_SENT, which
      // ends the process if it is thrown in a callback.
      if (!hasEnded) ignoreOutput(res);
    },
  };
}

/** Sends a response for which the handler did not run. */
export async function sendResponse(res: ServerResponse, response: Response): Promise<void> {
  const body = await response.arrayBuffer();
  if (!res.headersSent) send(res, response, body);
}

function send(res: ServerResponse, { status, headers }: Response, body: ArrayBuffer): void {
  res.statusCode = status;
  for (const [name, value] of headers) res.setHeader(name, name === 'set-cookie' ? headers.getSetCookie() : value);
  res.end(Buffer.from(body));
}

function ignoreOutput(res: ServerResponse): void {
  const ignore = (): ServerResponse => res;
  const methods = ['setHeader', 'appendHeader', 'removeHeader', 'writeHead', 'write', 'end'];
  override(res, Object.fromEntries(methods.map((name) => [name, ignore])));
}

/**
 * Prevents a deadlock: a handler may await the end of its own response, with `pipeline()` or Fastify's `reply.send()`,
 * while the commit awaits the handler. So the `finish` and `close` listeners that a running handler has added are
 * called early. They are called directly, because emitting the events would also call the server's own listeners, which
 * detach the socket.
 */
function watchListeners(res: ServerResponse): Record<'simulateFinish' | 'resume' | 'stop', () => void> {
  const events = ['finish', 'close'];
  const earlier = new Set(events.flatMap((event) => res.rawListeners(event)));
  let state: 'open' | 'ended' | 'stopped' = 'open';
  const callListeners = (): void => {
    if (state !== 'ended') return;
    for (const event of events) {
      for (const listener of res.rawListeners(event).filter(isCallback)) {
        if (!earlier.has(listener)) listener.call(res.off(event, listener));
      }
    }
  };
  const onNewListener = (): void => void nextTurn(callListeners);
  const resume = (): void => {
    state = 'ended';
    nextTurn(callListeners);
    res.on('newListener', onNewListener);
  };
  return {
    resume,
    simulateFinish() {
      if (state === 'open') resume();
    },
    stop() {
      state = 'stopped';
      res.off('newListener', onNewListener);
    },
  };
}

/** Accepts each form of `writeHead`: an object, a list of pairs, or a flat list of names and values. */
function setHeaders(res: ServerResponse, headers: object): void {
  const flat = (Array.isArray(headers) && !Array.isArray(headers[0]) ? headers : pairsOf(headers).flat()).values();
  const seen = new Set<string>();
  for (const name of flat) {
    const { value } = flat.next();
    if (seen.has(name)) res.appendHeader(name, value);
    else res.setHeader(name, value);
    seen.add(name);
  }
}

const pairsOf = (headers: object): unknown[][] => (Array.isArray(headers) ? headers : Object.entries(headers));

/** Shadows members of one object. Returns a function that restores them. */
function override(target: object, members: object): () => void {
  const originals = Object.keys(members).map((name) => [name, Object.getOwnPropertyDescriptor(target, name)] as const);
  Object.defineProperties(target, Object.getOwnPropertyDescriptors(members));
  return () => {
    for (const [name, original] of originals) {
      if (original === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, original);
    }
  };
}

const isCallback = (value: unknown): value is () => void => typeof value === 'function';
const isEncoding = (value: unknown): value is BufferEncoding => typeof value === 'string' && Buffer.isEncoding(value);

/** Gets the original bytes of a Node.js request for verification, and leaves them for the handler. */
import { AsyncResource } from 'node:async_hooks';
import type { IncomingMessage } from 'node:http';
import { MAX_FORWARDED_BYTES } from './body-limit.ts';

/** Where body parsers leave their results. In Fastify this is its own request object, not the stream. */
export interface ParsedRequest {
  readonly rawBody?: unknown;
  readonly body?: unknown;
}

/** The body of one request. */
export interface RequestBody {
  /** Whether middleware has read the stream without keeping a copy of the exact bytes. */
  readonly isConsumed: boolean;
  read(): Promise<Uint8Array>;
  /**
   * Makes the stream's listeners run in the caller's asynchronous context, so that their queries join its transaction.
   *
   * @throws if the body is lost, because the handler would wait for it until the deadline.
   */
  handOver(): void;
}

/** Uses the copy that a body parser kept, or else the stream. */
export function bodyOf(stream: IncomingMessage, parsed: ParsedRequest): RequestBody {
  if (!stream.readableDidRead && !stream.readableEnded && stream.readableFlowing !== true) {
    return { isConsumed: false, read: () => peek(stream), handOver: () => handOver(stream) };
  }
  const copies = [parsed.rawBody, parsed.body];
  const bytes = copies.find((copy) => copy instanceof Uint8Array);
  const text = copies.find((copy) => typeof copy === 'string');
  return {
    // A decoded or decompressed copy may differ from the signed bytes. This flag only explains a failed verification,
    // so an unchanged copy is still accepted.
    isConsumed: bytes === undefined || stream.headers['content-encoding'] !== undefined,
    read: async () => bytes ?? Buffer.from(text ?? ''),
    handOver() {},
  };
}

/** Reads the stream and puts the bytes back before it can emit `end`. If the client disconnects, they are incomplete. */
function peek(stream: IncomingMessage): Promise<Uint8Array> {
  const declaredBytes = Number(stream.headers['content-length'] ?? Number.NaN);
  const chunks: Buffer[] = [];
  let receivedBytes = 0;

  /** Returns whether there is nothing more to wait for. */
  const readAvailable = (): boolean => {
    // Reading an empty stream that has ended would emit `end` before the handler listens.
    while (stream.readableLength > 0) {
      const chunk = Buffer.from(stream.read());
      chunks.push(chunk);
      receivedBytes += chunk.length;
    }
    const isComplete = Number.isNaN(declaredBytes) ? stream.complete : receivedBytes >= declaredBytes;
    return isComplete || stream.destroyed || receivedBytes > MAX_FORWARDED_BYTES;
  };

  return new Promise((resolve) => {
    const finish = (): void => {
      stream.off('readable', onReadable).off('close', finish);
      const body = Buffer.concat(chunks);
      if (!stream.readableEnded) stream.unshift(body);
      resolve(body);
    };
    const onReadable = (): void => {
      if (readAvailable()) finish();
    };
    if (readAvailable()) finish();
    else stream.on('readable', onReadable).on('close', finish);
  });
}

const BODY_EVENTS: ReadonlySet<string | symbol> = new Set(['data', 'readable', 'end']);

function handOver(stream: IncomingMessage): void {
  if (stream.destroyed) throw new Error('The connection closed before the handler could read the request.');
  const context = new AsyncResource('oncehook.nodeRoute');
  const emit: (event: string | symbol, ...args: unknown[]) => boolean = stream.emit.bind(stream);
  stream.emit = (event: string | symbol, ...args: unknown[]): boolean =>
    BODY_EVENTS.has(event) ? context.runInAsyncScope(emit, stream, event, ...args) : emit(event, ...args);
}

import { createHmac, hash } from 'node:crypto';
import type { Readable } from 'node:stream';

type SourceData = string | ArrayBuffer | ArrayBufferView;

function toBytes(data: SourceData): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data);
  return ArrayBuffer.isView(data) ? Buffer.from(data.buffer, data.byteOffset, data.byteLength) : Buffer.from(data);
}

const hmac = (secret: SourceData, data: Uint8Array): Buffer =>
  createHmac('sha256', toBytes(secret)).update(data).digest();

/** The last HMAC with a text key. For every request, the SDK computes the same one to look up its cached signing key. */
let last: { readonly secret: string; readonly data: Buffer; readonly digest: Buffer } | undefined;

/** The SDK's `sha256` option. It hashes in one call, where the default creates and copies a stream for every digest. */
export class OneShotSha256 {
  readonly #secret: SourceData | undefined;
  #chunks: Uint8Array[] = [];

  constructor(secret?: SourceData) {
    this.#secret = secret;
  }

  update(data: SourceData): void {
    this.#chunks.push(toBytes(data));
  }

  async digest(): Promise<Uint8Array> {
    const data = Buffer.concat(this.#chunks);
    const secret = this.#secret;
    if (secret === undefined) return hash('sha256', data, 'buffer');
    if (typeof secret !== 'string') return hmac(secret, data);
    if (last?.secret !== secret || !last.data.equals(data)) last = { secret, data, digest: hmac(secret, data) };
    return Buffer.from(last.digest);
  }

  reset(): void {
    this.#chunks = [];
  }
}

/**
 * The SDK's `streamCollector` option. The default loads Node's web streams at cold start, and waits indefinitely for a
 * stalled body because the request timeout ends with the headers.
 */
export const collectWithin =
  (timeoutMs: number) =>
  (body: Readable & { readonly complete?: boolean }): Promise<Uint8Array> =>
    new Promise((resolve, reject) => {
      if (body.destroyed) return reject(body.errored ?? new Error('the response was closed'));
      if (body.complete !== true) {
        const abort = () =>
          body.destroy(Object.assign(new Error('the response body timed out'), { name: 'TimeoutError' }));
        const timer = setTimeout(abort, timeoutMs);
        body.on('close', () => clearTimeout(timer));
      }
      const chunks: Uint8Array[] = [];
      body.on('data', (chunk: Uint8Array) => chunks.push(chunk));
      body.on('end', () => resolve(new Uint8Array(Buffer.concat(chunks))));
      body.on('error', reject);
    });

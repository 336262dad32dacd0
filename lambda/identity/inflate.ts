import { promisify } from 'node:util';

export type Inflated =
  | { readonly kind: 'inflated'; readonly bytes: Uint8Array }
  | { readonly kind: 'too-large' }
  | { readonly kind: 'unknown-encoding' }
  | { readonly kind: 'malformed'; readonly reason: string };

// A Map, because the sender controls the key. An object would also match `constructor`.
const DECODERS: ReadonlyMap<string, 'gunzip' | 'inflate'> = new Map([
  ['gzip', 'gunzip'],
  ['deflate', 'inflate'],
]);

/** Whether {@link inflate} knows the encoding; an absent header is `identity`. */
export const isKnownEncoding = (encoding: string | undefined): boolean =>
  nameOf(encoding) === 'identity' || DECODERS.has(nameOf(encoding));

/**
 * Decompresses a body according to `Content-Encoding`. Decompression stops at `maxBytes`, so a small compressed body
 * cannot exhaust memory.
 */
export async function inflate(bytes: Uint8Array, encoding: string | undefined, maxBytes: number): Promise<Inflated> {
  const name = nameOf(encoding);
  if (name === 'identity') return { kind: 'inflated', bytes };
  const method = DECODERS.get(name);
  if (method === undefined) return { kind: 'unknown-encoding' };
  // Few providers compress, so zlib stays out of the cold start.
  const decode = promisify((await import('node:zlib'))[method]);
  try {
    return { kind: 'inflated', bytes: await decode(bytes, { maxOutputLength: maxBytes }) };
  } catch (error) {
    const tooLarge = error instanceof RangeError && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE';
    return tooLarge ? { kind: 'too-large' } : { kind: 'malformed', reason: `the body is not ${name}` };
  }
}

/** Some senders put their charset in `Content-Encoding`. Such a body is not compressed. */
const CHARSET = /^(utf-?8|(us-)?ascii|latin-?1|iso-8859-\d+|windows-125\d)$/;

const nameOf = (encoding: string | undefined): string => {
  const name = (encoding ?? '').trim().toLowerCase();
  return name === '' || CHARSET.test(name) ? 'identity' : name;
};

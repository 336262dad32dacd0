import { request as httpsRequest } from 'node:https';
import type { DocumentRequest, DocumentResult } from '../../core/document.ts';

/** The size limit for a document. A certificate chain has about 6 KB, and a key less than 1 KB. */
export const MAX_DOCUMENT_BYTES = 32 * 1024;

/**
 * The timeout for the whole fetch, including the connection. Providers that use documents wait at least 10 seconds for
 * a response.
 */
export const MAX_DOCUMENT_MS = 2000;

/** Options for tests. An incoming request cannot influence them. */
export interface HttpsOptions {
  readonly ca?: string;
  /** Connects here instead of to port 443 of the host. The certificate must still match the original host name. */
  readonly connectTo?: { readonly host: string; readonly port: number };
  readonly timeoutMs?: number;
}

/** Sends one request to a provider. */
export type Exchange = (request: DocumentRequest) => Promise<DocumentResult>;

/**
 * Creates an HTTPS client that calls only the hosts in the request's allowlist, and follows no redirects. A response
 * that is too large or too slow is reported as `unavailable`. It never rejects.
 */
export const createHttpsExchange =
  (options: HttpsOptions = {}): Exchange =>
  async (document) => {
    const url = URL.canParse(document.url) ? new URL(document.url) : undefined;
    if (url === undefined || !isPinned(url, document.hosts)) return unavailable('the URL is not allowed');
    const { timeoutMs = MAX_DOCUMENT_MS, ca, connectTo } = options;
    const { promise, resolve } = Promise.withResolvers<DocumentResult>();
    const { json } = document;
    const outgoing = httpsRequest(
      {
        method: json === undefined ? 'GET' : 'POST',
        host: connectTo?.host ?? url.hostname,
        port: connectTo?.port ?? 443,
        servername: url.hostname,
        path: `${url.pathname}${url.search}`,
        headers: {
          host: url.hostname,
          accept: '*/*',
          'user-agent': 'oncehook',
          ...(json === undefined
            ? {}
            : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(json) }),
        },
        // Keep-alive is off, because a connection can die while Lambda freezes the process, which would fail the next
        // request.
        agent: false,
        ...(ca === undefined ? {} : { ca }),
        signal: AbortSignal.timeout(timeoutMs),
      },
      (response) => {
        const chunks: Uint8Array[] = [];
        let bytes = 0;
        response.on('data', (chunk: Uint8Array) => {
          bytes += chunk.byteLength;
          if (bytes > MAX_DOCUMENT_BYTES) outgoing.destroy(new Error('too large'));
          else chunks.push(chunk);
        });
        response.on('end', () => resolve(resultOf(response.statusCode ?? 0, Buffer.concat(chunks).toString('utf8'))));
        response.on('error', () => resolve(unavailable(bytes > MAX_DOCUMENT_BYTES ? 'too large' : 'cut off')));
      },
    );
    outgoing.on('error', (error) => resolve(unavailable(reasonOf(error))));
    outgoing.end(json);
    return promise;
  };

function isPinned(url: URL, hosts: readonly string[]): boolean {
  const isPlain = url.protocol === 'https:' && url.port === '' && url.username === '' && url.password === '';
  return isPlain && url.hash === '' && hosts.includes(url.hostname);
}

/** A 4xx status means that the document does not exist, except for 408 and 429, which are transient. */
function resultOf(status: number, text: string): DocumentResult {
  if (status === 200) return { kind: 'found', text };
  const isRefusal = status >= 400 && status < 500 && status !== 408 && status !== 429;
  return isRefusal ? { kind: 'absent' } : unavailable(`status ${status}`);
}

const unavailable = (reason: string): DocumentResult => ({ kind: 'unavailable', reason });

/** Returns the error's code or name. The message is not used, because it may contain the URL. */
const reasonOf = (error: Error): string =>
  'code' in error && typeof error.code === 'string' ? error.code : error.name;

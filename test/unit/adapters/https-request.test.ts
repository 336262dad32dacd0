import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  createHttpsExchange,
  type HttpsOptions,
  MAX_DOCUMENT_BYTES,
} from '../../../lambda/adapters/provider-keys/https-request.ts';
import type { DocumentRequest } from '../../../lambda/core/document.ts';
import { selfSigned } from '../../support/self-signed.ts';

const HOST = 'keys.example';
const DAY = 86_400_000;

let respond: RequestListener;
let seen: { method: string | undefined; url: string | undefined; host: string | undefined; body: string }[] = [];
let surroundings: HttpsOptions;
const { certificate, privateKey } = await selfSigned(HOST, new Date(Date.now() - DAY), new Date(Date.now() + DAY));
const server = createServer(
  { cert: certificate, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) },
  (request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { method, url, headers } = request;
      seen.push({ method, url, host: headers.host, body: Buffer.concat(chunks).toString() });
      respond(request, response);
    });
  },
);

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  surroundings = { ca: certificate, connectTo: { host: '127.0.0.1', port }, timeoutMs: 20_000 };
});
beforeEach(() => {
  seen = [];
  respond = (_request, response) => response.end('a key');
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const fetchDocument = (request: Partial<DocumentRequest> = {}, changes: HttpsOptions = {}) =>
  createHttpsExchange({ ...surroundings, ...changes })({
    url: `https://${HOST}/key`,
    hosts: [HOST],
    name: 'key',
    ...request,
  });

describe('a request to a provider', () => {
  it('returns the response of the pinned host', async () => {
    expect(await fetchDocument({ url: `https://${HOST}/a/b.pem?c=d` })).toEqual({ kind: 'found', text: 'a key' });
    expect(seen).toEqual([{ method: 'GET', url: '/a/b.pem?c=d', host: HOST, body: '' }]);
  });

  it('is a POST if it has a JSON body', async () => {
    await fetchDocument({ json: '{"key_id":"é"}' });

    expect(seen).toMatchObject([{ method: 'POST', body: '{"key_id":"é"}' }]);
  });

  it.each([
    'http://keys.example/key',
    'https://keys.example:8443/key',
    'https://user@keys.example/key',
    'https://:pass@keys.example/key',
    'https://keys.example/key#part',
    'https://other.example/key',
    'https://keys.example.other.example/key',
    'https://sub.keys.example/key',
    'https://127.0.0.1/key',
    'file:///etc/passwd',
    'keys.example',
    '',
  ])('is never made to %s', async (url) => {
    expect(await fetchDocument({ url })).toEqual({ kind: 'unavailable', reason: 'the URL is not allowed' });
    expect(seen).toEqual([]);
  });

  it('fails if the certificate is for another host', async () => {
    const other = 'other.example';

    const result = await fetchDocument({ url: `https://${other}/key`, hosts: [other] });

    expect(result).toEqual({ kind: 'unavailable', reason: 'ERR_TLS_CERT_ALTNAME_INVALID' });
    expect(seen).toEqual([]);
  });

  it('fails if the certificate is not trusted', async () => {
    const { ca: _ca, ...withoutOurs } = surroundings;

    const result = await createHttpsExchange(withoutOurs)({ url: `https://${HOST}/key`, hosts: [HOST], name: 'key' });

    expect(result.kind).toBe('unavailable');
    expect(seen).toEqual([]);
  });

  it.each([
    [400, 'absent'],
    [404, 'absent'],
    [410, 'absent'],
    [408, 'unavailable'],
    [429, 'unavailable'],
    [500, 'unavailable'],
    [503, 'unavailable'],
    [204, 'unavailable'],
  ])('that gets status %i reports the document as %s', async (status, kind) => {
    respond = (_request, response) => response.writeHead(status).end('no');

    expect((await fetchDocument()).kind).toBe(kind);
  });

  it('does not follow redirects', async () => {
    respond = (_request, response) => response.writeHead(302, { location: `https://${HOST}/elsewhere` }).end();

    expect(await fetchDocument()).toEqual({ kind: 'unavailable', reason: 'status 302' });
    expect(seen).toHaveLength(1);
  });

  it('accepts a document of the maximum size, and rejects one byte more', async () => {
    respond = (_request, response) => response.end(Buffer.alloc(MAX_DOCUMENT_BYTES, 'k'));
    expect(await fetchDocument()).toMatchObject({ kind: 'found' });

    respond = (_request, response) => response.end(Buffer.alloc(MAX_DOCUMENT_BYTES + 1, 'k'));
    expect((await fetchDocument()).kind).toBe('unavailable');
  });

  it('times out if the host does not respond', async () => {
    respond = () => {};

    expect((await fetchDocument({}, { timeoutMs: 50 })).kind).toBe('unavailable');
  });

  it('times out if the response never ends', async () => {
    respond = (_request, response) => response.write('a partial body');

    expect((await fetchDocument({}, { timeoutMs: 300 })).kind).toBe('unavailable');
  });

  it('rejects a truncated response', async () => {
    respond = (_request, response) => {
      response.writeHead(200, { 'content-length': '100' });
      response.write('a part', () => response.destroy());
    };

    expect((await fetchDocument()).kind).toBe('unavailable');
  });

  it('reports a failure without the URL or the request body', async () => {
    const result = await fetchDocument(
      { json: '{"secret":"do-not-print"}' },
      { connectTo: { host: '127.0.0.1', port: 1 } },
    );

    expect(result).toEqual({ kind: 'unavailable', reason: 'ECONNREFUSED' });
  });
});

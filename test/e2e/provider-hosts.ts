import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { Plugin } from 'esbuild';
import type { DocumentRequest, DocumentResult } from '../../lambda/core/document.ts';
import { selfSigned } from '../support/self-signed.ts';

/** A local HTTPS server that stands in for the hosts where providers publish certificates and keys. */
export interface ProviderHosts {
  /**
   * A build plugin that routes the receiver's requests to this server. The host allowlist and TLS checks still apply.
   */
  readonly plugin: Plugin;
  /** The URL of every request received. */
  readonly asked: readonly string[];
  /** When `false`, every request gets a 503 response. */
  isUp: boolean;
  close(): Promise<void>;
}

/** @param publish Returns the document for a request. */
export async function startProviderHosts(
  names: readonly string[],
  publish: (request: DocumentRequest) => DocumentResult,
): Promise<ProviderHosts> {
  const [from, to] = [new Date(Date.now() - DAY), new Date(Date.now() + DAY)];
  const contexts = new Map<string, SecureContext>();
  const certificates: string[] = [];
  for (const name of names) {
    const { certificate, privateKey } = await selfSigned(name, from, to);
    certificates.push(certificate);
    contexts.set(
      name,
      createSecureContext({ cert: certificate, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) }),
    );
  }
  const asked: string[] = [];
  const server = createServer(
    { SNICallback: (name, reply) => reply(null, contexts.get(name)) },
    async (request, response) => {
      const url = `https://${request.headers.host}${request.url}`;
      const chunks: Buffer[] = [];
      for await (const chunk of request) chunks.push(chunk);
      asked.push(url);
      const json = Buffer.concat(chunks).toString();
      const reply = publish({ name: url, url, hosts: names, ...(json === '' ? {} : { json }) });
      response.statusCode = !hosts.isUp ? 503 : reply.kind === 'found' ? 200 : 404;
      response.end(reply.kind === 'found' ? reply.text : '');
    },
  );
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  const surroundings = {
    ca: certificates.join(''),
    connectTo: { host: '127.0.0.1', port },
    // A generous timeout, because other tests may keep the machine busy.
    timeoutMs: 8000,
  };
  const hosts: ProviderHosts = {
    plugin: {
      name: 'provider-hosts',
      setup: ({ onLoad }) =>
        onLoad({ filter: new RegExp(`${RegExp.escape(ENTRY)}$`) }, async () => {
          const contents = await readFile(ENTRY, 'utf8');
          if (contents.split(EXCHANGE).length !== 2) throw new Error(`${EXCHANGE} must occur exactly once in ${ENTRY}`);
          const instead = `createHttpsExchange(${JSON.stringify(surroundings)})`;
          return { contents: contents.replace(EXCHANGE, () => instead), loader: 'ts' };
        }),
    },
    asked,
    isUp: true,
    close: () =>
      new Promise((done) => {
        server.closeAllConnections();
        server.close(() => done());
      }),
  };
  return hosts;
}

const DAY = 86_400_000;
const ENTRY = resolve(import.meta.dirname, '../../lambda/entry/receive.ts');
const EXCHANGE = 'createHttpsExchange()';

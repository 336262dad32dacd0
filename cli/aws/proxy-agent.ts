import { type ClientRequest, Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { Url } from 'node:url';
import { Agent, type AgentConnectOpts } from 'agent-base';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { getProxyForUrl } from 'proxy-from-env';

export interface ProxyOptions {
  /** Overrides the environment, including `NO_PROXY`. The empty string means no proxy. */
  readonly proxy: string | undefined;
  /** The trusted certificates, if they are not Node's own. */
  readonly ca: (string | Buffer)[] | undefined;
  readonly warn: (message: string) => void;
}

/** Whether requests can be sent through the proxy at this URL. */
export const isSupportedProxy = (url: string): boolean => /^https?:\/\//.test(url) && URL.canParse(url);

/**
 * Sends each request directly or through the proxy that the CDK would choose for it. The package `proxy-agent` is not
 * used, because it would add a JavaScript engine for PAC files to the CLI.
 */
export class ProxyAgent extends Agent {
  readonly #options: ProxyOptions;
  readonly #agents = new Map<string, HttpAgent>();

  constructor(options: ProxyOptions) {
    super({ keepAlive: true, ...(options.ca && { ca: options.ca }) });
    this.#options = options;
  }

  connect(_request: ClientRequest, { secureEndpoint, host = '', port }: AgentConnectOpts): HttpAgent {
    const protocol = secureEndpoint ? 'https' : 'http';
    const proxy = this.#options.proxy ?? proxyFromEnvironment(protocol, host, port);
    const key = `${protocol} ${proxy}`;
    const agent = this.#agents.get(key) ?? this.#create(secureEndpoint, proxy);
    this.#agents.set(key, agent);
    return agent;
  }

  #create(isSecure: boolean, proxy: string): HttpAgent {
    const options = { keepAlive: true, ca: this.#options.ca };
    if (isSupportedProxy(proxy)) return new (isSecure ? HttpsProxyAgent : HttpProxyAgent)(proxy, options);
    // The URL is not shown, because it can contain a password.
    if (proxy !== '')
      this.#options.warn('The configured proxy is not an http:// or https:// URL. Connecting directly.');
    return isSecure ? new HttpsAgent(options) : new HttpAgent(options);
  }
}

/** `proxy-from-env` is at the CDK's version, because later ones ignore npm's proxy settings. */
const proxyFromEnvironment = (protocol: string, host: string, port: number): string =>
  // It reads only these fields, and would parse a string with the deprecated `url.parse`.
  getProxyForUrl({ protocol, host: `${host}:${port}`, port: String(port) } as Url);

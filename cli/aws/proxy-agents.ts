import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import tls from 'node:tls';
import { UserError } from '../../lambda/core/user-error.ts';

interface ProxyOptions {
  /** Overrides the environment, including `NO_PROXY`. The empty string means no proxy. */
  readonly proxy: string | undefined;
  /** The trusted certificates, if they are not Node's own. */
  readonly ca: (string | Buffer)[] | undefined;
  readonly warn: (message: string) => void;
}

/** Whether requests can be sent through the proxy at this URL. */
export const isSupportedProxy = (url: string): boolean => /^https?:\/\//.test(url) && URL.canParse(url);

const firstOf = (...names: readonly string[]): string =>
  names.map((name) => process.env[name] || process.env[name.toUpperCase()]).find(Boolean) ?? '';

/**
 * Agents that use the proxy which the CDK would choose. Node.js itself reads neither npm's variables nor `ALL_PROXY`.
 *
 * @throws UserError if the proxy's credentials cannot be decoded.
 */
export function createAgents({ proxy, ca, warn }: ProxyOptions): { httpAgent: HttpAgent; httpsAgent: HttpsAgent } {
  const urls = ['http', 'https'].map((scheme) => {
    const url = proxy ?? firstOf(`npm_config_${scheme}_proxy`, `${scheme}_proxy`, 'npm_config_proxy', 'all_proxy');
    return url === '' || url.includes('://') ? url : `${scheme}://${url}`;
  });
  const [http, https] = urls.map((url) => (isSupportedProxy(url) ? url : ''));
  // The URL is not shown, because it can contain a password. AWS is reached by HTTPS, so only that proxy is reported.
  if (https !== urls[1]) warn('The configured proxy is not an http:// or https:// URL. Connecting directly.');
  // Node.js verifies the proxy itself with the default certificates.
  if (ca && https?.startsWith('https:')) tls.setDefaultCACertificates([...tls.getCACertificates(), ...ca]);
  // The CDK also accepts spaces between the hosts.
  const bypassed = proxy === undefined ? firstOf('npm_config_no_proxy', 'no_proxy').replaceAll(/\s+/g, ',') : '';
  const options = { keepAlive: true, ca, proxyEnv: { HTTP_PROXY: http, HTTPS_PROXY: https, NO_PROXY: bypassed } };
  try {
    return { httpAgent: new HttpAgent(options), httpsAgent: new HttpsAgent(options) };
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw new UserError("The user name or password in the proxy's URL is not percent-encoded. Write each % as %25.");
  }
}

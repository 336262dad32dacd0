import { request as httpRequest } from 'node:http';
import { createHttpPost } from '../../adapters/http/post.ts';
import { secret } from '../../adapters/secrets/user-secret.ts';
import { systemClock } from '../../adapters/system.ts';
import type { Handler } from '../../core/handler/handler.ts';
import type { HttpPost } from '../../core/ports.ts';
import { isAllowedAddress } from './destination.ts';
import { createForwardHandler } from './handler.ts';
import { type ForwardOptions, readForwardOptions } from './options.ts';

/**
 * Creates a handler that posts each event to an existing route, with its original bytes and a fresh signature in the
 * provider's format. A 2xx response finishes the event. Anything else is retried, by default for 20 hours.
 *
 * Provider duplicates never reach the route, but a failed or unanswered request is repeated. Wrap the route in
 * `db.route` and set `exactlyOnce` to apply its SQL writes exactly once.
 *
 * @param url The route's URL, or a function that returns it if it is known only after deployment.
 * @example
 * defineSources({
 *   stripe: { provider: stripe(), on: { '*': forward('https://app.example.com/api/stripe', { secret: 'app' }) } },
 * });
 * @throws An error for an invalid URL or option.
 */
export function forward(url: string | (() => string | undefined), options: ForwardOptions): Handler {
  const settings = readForwardOptions(options);
  const post: HttpPost = (request) => {
    const policy = {
      isEncrypted: request.url.startsWith('https:'),
      allowPrivateNetwork: settings.allowPrivateNetwork,
      isLocal: process.env['AWS_LAMBDA_FUNCTION_NAME'] === undefined || process.env['ONCEHOOK_LOCAL'] === 'true',
    };
    const isAllowed = (address: string) => isAllowedAddress(address, policy);
    return createHttpPost({ isAllowed, ...(!policy.isEncrypted && { open: httpRequest }) })(request);
  };
  return createForwardHandler({ post, secret, wallClock: systemClock }, url, settings);
}

/**
 * The console holds the operator's AWS credentials, and any local user or open web page can reach a loopback port.
 *
 * - The token, the first path segment, keeps out other local users. It is not a cookie, because all ports of a host
 *   share cookies.
 * - The Host check stops DNS rebinding.
 * - The Origin check stops other pages from calling the API even if the token leaks.
 * - The CSP allows only our own script and forbids HTML from strings, so payloads cannot become markup.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { MiddlewareHandler } from 'hono';

const HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "connect-src 'self'",
    "img-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; '),
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  // Stops the token from leaking to other sites. With `no-referrer`, browsers may send our own POSTs with
  // `Origin: null`.
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

/** Any port is allowed, so that SSH and container port forwarding work. */
const LOOPBACK_HOST = /^(?:127\.0\.0\.1|localhost)(?::\d+)?$/;

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

export const guard =
  (token: string): MiddlewareHandler =>
  async (c, next) => {
    for (const [name, value] of Object.entries(HEADERS)) c.header(name, value);
    const host = c.req.header('host') ?? '';
    if (!LOOPBACK_HOST.test(host))
      return c.text('Invalid Host header. Open the console at 127.0.0.1 or localhost.', 403);

    const origin = c.req.header('origin');
    const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
    if (origin === undefined ? !isRead : origin !== `http://${host}`) {
      return c.text('Invalid Origin header. Only the console page can make this request.', 403);
    }
    if (!timingSafeEqual(digest(c.req.path.split('/')[1] ?? ''), digest(token))) {
      return c.text('This link is invalid or from an earlier run. Open the console URL printed in your terminal.', 404);
    }
    return next();
  };

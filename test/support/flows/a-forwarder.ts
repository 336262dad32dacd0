import { onTestFinished } from 'vitest';
import { signsUrl } from '../../../lambda/authoring/source-conflicts.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { forward } from '../../../lambda/extensions/forward/forward.ts';
import type { ForwardOptions } from '../../../lambda/extensions/forward/options.ts';
import { verifyForwardHeader } from '../../../lambda/extensions/forward/protocol/forward-header.ts';
import { type AnyPreset, defineSources, type EventRule, type Hooks, stripe } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';
import { type Respond, type RouteRequest, startRoute } from '../route-server.ts';

export const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;

/** The source option that a provider needs if it signs the URL. */
export const publicUrlFor = (provider: AnyPreset) =>
  signsUrl(provider) ? { publicUrl: 'https://hooks.example/webhooks/shop' } : {};

interface Setup {
  readonly provider?: AnyPreset;
  readonly options?: Partial<ForwardOptions>;
  readonly rule?: Partial<EventRule>;
  readonly hooks?: Hooks;
  readonly secrets?: Readonly<Record<string, string>>;
  readonly url?: (routeUrl: string) => string;
}

/** A test receiver whose source `shop` forwards every event to a route on loopback. */
export async function aForwarder(
  respond?: Respond,
  { provider = stripe(), options, rule, hooks, secrets, url }: Setup = {},
) {
  const route = await startRoute(respond);
  const handle = forward(url === undefined ? route.url : () => url(route.url), { secret: 'app', ...options });
  const sources = defineSources(
    { shop: { provider, ...publicUrlFor(provider), on: { '*': { ...rule, handle } } } },
    hooks,
  );
  const receiver = await testReceiver({ sources, secrets: { app: SECRET, ...secrets } });
  onTestFinished(async () => void (await Promise.all([receiver.close(), route.close()])));
  return { ...route, receiver, send: (id = 'evt_1') => receiver.send('shop', { id, type: 'invoice.paid' }) };
}

/** What `db.route` would read from the request. */
export async function attemptOf(request: RouteRequest | undefined, secret = SECRET) {
  const input = {
    header: (name: string) => request?.headers[name],
    readBody: async () => request?.body ?? Buffer.of(),
  };
  const verdict = await verifyForwardHeader(input, [secret], epochMs(Date.now()));
  if (verdict.kind === 'rejected') throw new Error(verdict.reason);
  return verdict.attempt;
}

/** Responds with `status` to the first `times` requests, and then with 200. */
export const failing =
  (status: number, headers: Readonly<Record<string, string>> = {}, times = 1): Respond =>
  (response, count) =>
    count > times ? response.end() : response.writeHead(status, headers).end('jo@example.com');

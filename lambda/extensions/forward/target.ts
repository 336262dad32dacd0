/** A forwarding rule's settings, and their values at the time of a request. */
import { describePasteMistake } from '../../core/pasted-value.ts';
import type { Clock, HttpPost } from '../../core/ports.ts';
import { decodeSecret } from '../../providers/engine/secret-key.ts';
import type { Route } from './build-request.ts';
import { parseDestination } from './destination.ts';
import { forwardFailed, type RouteNames } from './explain-failure.ts';
import type { ForwardSettings } from './options.ts';

/** The adapters that forwarding needs besides those of the attempt. */
export interface ForwardDeps {
  readonly post: HttpPost;
  readonly secret: (key: string) => Promise<string>;
  /** For signed times, which the route compares with its own clock. A test receiver's clock skips ahead. */
  readonly wallClock: Pick<Clock, 'now'>;
}

/** Where and how one rule forwards its events. */
export interface Target extends ForwardSettings, Pick<Route, 'scheme' | 'provider'> {
  readonly url: string | (() => string | undefined);
}

/** The connection timeout. It is long enough for TCP to retransmit one lost SYN packet. */
export const CONNECT_SECONDS = 3;

/** A target with its URL and secrets read. */
export interface ResolvedTarget {
  readonly href: string;
  /** Equal for rules that reach the same route in the same way. Headers can select a host or pass a firewall. */
  readonly key: string;
  readonly route: Route;
  readonly names: RouteNames;
}

/**
 * Matches signs of a paste mistake in a serialized URL: whitespace, quotes, brackets, invisible characters or final
 * punctuation.
 */
const SUSPECT_URL = /['`]|%(20|22|3E|60|C2%A0|E2%80%[89]\w|EF%BB%BF)|[.,;)]$/i;

/** @throws If the URL or a secret is unusable. */
export async function resolveTarget(deps: ForwardDeps, target: Target): Promise<ResolvedTarget> {
  const url = (typeof target.url === 'function' ? target.url() : target.url) ?? '';
  const { href, host } = parseDestination(url, target.allowPrivateNetwork);
  const route = { ...target, url, ...(await readSecrets(deps, target)) };
  return {
    href,
    key: JSON.stringify([href, target.secret, target.headers]),
    route,
    names: {
      host,
      secret: target.secret,
      secretMistake: describePasteMistake(route.secret),
      isUrlSuspect: SUSPECT_URL.test(href),
    },
  };
}

async function readSecrets(deps: ForwardDeps, target: Target): Promise<Pick<Route, 'secret' | 'headers'>> {
  // A secret that was stored from a file usually ends in a newline.
  const read = async (key: string): Promise<string> => {
    try {
      return (await deps.secret(key)).replace(/\r?\n$/, '');
    } catch (cause) {
      throw Object.assign(forwardFailed(`Cannot read the secret "${key}". Check that it exists and has a value.`), {
        cause,
      });
    }
  };
  const [secret, headers] = await Promise.all([
    read(target.secret),
    Promise.all(
      Object.entries(target.headers).map(async ([name, value]) => [
        name,
        typeof value === 'string' ? value : await read(value.secret),
      ]),
    ),
  ]);
  if (decodeSecret(target.scheme.secret, secret) !== undefined) return { secret, headers: Object.fromEntries(headers) };
  const mistake = describePasteMistake(secret);
  throw forwardFailed(
    `The secret "${target.secret}" is empty or not ${target.scheme.secret.encoding}.${mistake === undefined ? '' : ` It ${mistake}.`} Set it to the value that the route verifies with.`,
  );
}

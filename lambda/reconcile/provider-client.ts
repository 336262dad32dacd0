/**
 * How a provider's API is asked, whichever it is. The key is in a header of requests to the API's own address and nowhere
 * else. Of the answer to a refused request only the name of the missing right is shown.
 *
 * A request that only reads is sent again when no answer came, or part of one. One that has an event sent again is not: it
 * may have been heard. A provider that asks to slow down has done nothing, so then both wait and go on.
 */
import type { Get, HttpAnswer, Post } from '../core/http.ts';
import type { Clock } from '../core/ports.ts';
import { type DurationMs, epochMs, seconds } from '../core/time.ts';
import { UserError } from '../core/user-error.ts';
import type { ApiPage, ProviderApi, ResendRequest } from '../providers/engine/provider-api.ts';
import { nameAt } from '../providers/engine/read-answer.ts';

export interface ProviderClient {
  /** @throws UserError when no whole answer came, or the key may not ask. */
  get(path: string): Promise<ApiPage>;
  /** @throws UserError when the key may not ask for it, or the API does not know the request. */
  resend(request: ResendRequest): Promise<ResendEnding>;
}

export type ResendEnding =
  | { readonly kind: 'accepted' }
  /** The provider does not have the event any more. */
  | { readonly kind: 'gone' }
  /** It may have been heard, or not. */
  | { readonly kind: 'unclear'; readonly reason: string };

export interface ProviderAccess {
  readonly api: ProviderApi;
  /** Where the API is, without a slash at the end. */
  readonly url: string;
  readonly key: string;
}

/** How it is reached. */
export interface ProviderWay {
  readonly get: Get;
  readonly post: Post;
  readonly clock: Clock;
}

/** Attempts at one request, the first included. */
const MAX_TRIES = 5;

/** Whoever is asked to wait longer can as well come back. */
const LONGEST_WAIT = seconds(120);

type Answered = Extract<HttpAnswer, { kind: 'answered' }>;

/** @throws UserError for what can be no key, and when it is not exchanged for a token. */
export async function openProvider(
  { get, post, clock }: ProviderWay,
  { api, url, key }: ProviderAccess,
): Promise<ProviderClient> {
  // The error of a header that cannot be sent would show it.
  if (!/^[\x21-\x7e]+$/.test(key)) throw new UserError('the API key has characters that no key has');
  // Node requires no user agent, but GitHub does: https://docs.github.com/en/rest/using-the-rest-api/getting-started-with-the-rest-api
  const headers = { 'user-agent': 'oncehook', ...api.headers };
  const authorization = api.tokenPath === undefined ? `Bearer ${key}` : `Bearer ${await exchange(api.tokenPath)}`;

  async function exchange(path: string): Promise<string> {
    const answer = await untilAnswered(() =>
      post({
        url: `${url}${path}`,
        headers: {
          ...headers,
          authorization: `Basic ${Buffer.from(key).toString('base64')}`,
          'content-type': 'application/x-www-form-urlencoded',
        },
        body: Buffer.from('grant_type=client_credentials'),
      }),
    );
    return nameAt(answer.body, 'access_token');
  }

  /** Sends what may be sent twice. */
  async function untilAnswered(send: () => Promise<HttpAnswer>): Promise<Answered & { readonly body: unknown }> {
    let reason = '';
    for (let n = 1; n <= MAX_TRIES; n += 1) {
      const answer = await slowly(send);
      if (answer.kind === 'answered' && answer.status < 500) {
        if (!isSuccess(answer)) throw refusalOf(api, answer);
        const body = readJson(answer.text);
        if (body !== undefined) return { ...answer, body };
        reason = 'part of an answer came';
      } else reason = answer.kind === 'answered' ? `it answered ${answer.status}` : answer.reason;
      if (n < MAX_TRIES) await clock.sleep(seconds(2 ** (n - 1)));
    }
    throw new UserError(`${api.title} could not be asked, so nothing can be told: ${reason}. Run it again later`);
  }

  /** Waits where the provider asks for it. @throws UserError when that is too long. */
  async function slowly(send: () => Promise<HttpAnswer>): Promise<HttpAnswer> {
    for (let n = 1; ; n += 1) {
      const answer = await send();
      const wait = answer.kind === 'answered' ? waitOf(answer, clock, n) : undefined;
      if (wait === undefined) return answer;
      if (n === MAX_TRIES || wait > LONGEST_WAIT) {
        throw new UserError(
          `${api.title} asks to wait for ${Math.ceil(wait / 1000)} s: run it again then, and it goes on`,
        );
      }
      await clock.sleep(wait);
    }
  }

  return {
    async get(path) {
      const answer = await untilAnswered(() => get({ url: `${url}${path}`, headers: { ...headers, authorization } }));
      return { path, body: answer.body, headers: answer.headers };
    },
    async resend({ path, contentType, body }) {
      const answer = await slowly(() =>
        post({
          url: `${url}${path}`,
          headers: { ...headers, authorization, 'content-type': contentType },
          body: Buffer.from(body),
        }),
      );
      if (answer.kind === 'unreachable') return { kind: 'unclear', reason: answer.reason };
      if (answer.status >= 500) return { kind: 'unclear', reason: `it answered ${answer.status}` };
      if (isSuccess(answer)) return { kind: 'accepted' };
      if (api.isGone(answer.status, readJson(answer.text))) return { kind: 'gone' };
      throw refusalOf(api, answer);
    },
  };
}

const isSuccess = ({ status }: Answered): boolean => status >= 200 && status <= 299;

/** A text of JSON, or an integer that JavaScript would round. */
const TEXT_OR_LARGE_INTEGER = /"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.eE+])-?\d{16,}(?![\d.eE])/g;

/**
 * Large integers become texts: they are names, and the command line also runs on Node 20, whose `JSON.parse` rounds them.
 *
 * @returns `undefined` for text that is no JSON, such as half of it.
 */
function readJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(TEXT_OR_LARGE_INTEGER, (token) => (token.startsWith('"') ? token : `"${token}"`)));
  } catch {
    return undefined;
  }
}

/**
 * How long to wait before the same request: as `retry-after` says, or until GitHub's limit begins anew.
 *
 * @returns `undefined` where nothing asks to wait.
 * @see https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api
 * @see https://docs.stripe.com/rate-limits
 */
function waitOf({ status, headers }: Answered, clock: Pick<Clock, 'now'>, n: number): DurationMs | undefined {
  if (status !== 429 && status !== 403) return undefined;
  const { 'retry-after': after = '', 'x-ratelimit-remaining': left, 'x-ratelimit-reset': reset = '' } = headers;
  if (/^\d{1,6}$/.test(after)) return seconds(Number(after));
  if (left === '0' && /^\d{10}$/.test(reset)) {
    return seconds(Math.max(1, Math.ceil((epochMs(Number(reset) * 1000) - clock.now()) / 1000)));
  }
  return status === 429 ? seconds(2 ** n) : undefined;
}

function refusalOf({ title, rights }: ProviderApi, { status, text }: Answered): UserError {
  switch (status) {
    case 401:
      return new UserError(`${title} does not know this API key (401)`);
    case 403: {
      // Stripe names it: https://github.com/stripe/stripe-cli/pull/2017
      const [, right] = /'([a-z_]{1,60}_(?:read|write))'/.exec(text) ?? [];
      const missing = right === undefined ? '' : `, and misses ${right}`;
      return new UserError(`this API key has too few rights at ${title} (403)${missing}. It needs: ${rights}`);
    }
    case 404:
      return new UserError(
        `${title} has no such thing, or does not show it to this API key (404). The key needs: ${rights}`,
      );
    default:
      return new UserError(`${title} refused the request (${status}), so nothing was done by it`);
  }
}

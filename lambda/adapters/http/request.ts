import type { Get, HttpResult, Post } from '../../core/http.ts';
import type { DurationMs } from '../../core/time.ts';

/** @param timeout Covers the whole request, including reading the response body. */
export const createPost =
  (timeout: DurationMs): Post =>
  ({ url, headers, body }) =>
    send(url, { method: 'POST', headers, body: Uint8Array.from(body) }, timeout);

/** @param timeout See {@link createPost}. */
export const createGet =
  (timeout: DurationMs): Get =>
  ({ url, headers }) =>
    send(url, { headers }, timeout);

async function send(url: string, request: RequestInit, timeout: DurationMs): Promise<HttpResult> {
  if (!URL.canParse(url)) return { kind: 'unreachable', reason: `${url} is not a valid URL` };
  const { host } = new URL(url);
  try {
    const response = await fetch(url, { ...request, redirect: 'manual', signal: AbortSignal.timeout(timeout) });
    const text = await response.text();
    return { kind: 'answered', status: response.status, headers: Object.fromEntries(response.headers), text };
  } catch (error) {
    return { kind: 'unreachable', reason: `${host} ${reasonOf(error, timeout)}` };
  }
}

/** Describes the failure in words that follow the host name, such as "refused the connection". */
function reasonOf(error: unknown, timeout: DurationMs): string {
  if (!(error instanceof Error)) return 'could not be reached';
  if (error.name === 'TimeoutError') return `did not respond within ${timeout / 1000} s`;
  const { cause } = error;
  // `fetch` rejected the request before sending it. Its message is not used, because it quotes the invalid header,
  // which may be a secret.
  if (!(cause instanceof Error)) return 'was not contacted: a header or the URL contains invalid characters';
  const code = 'code' in cause ? String(cause.code) : '';
  switch (code) {
    case 'ECONNREFUSED':
      return 'refused the connection';
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return 'could not be resolved';
    case 'ECONNRESET':
    case 'UND_ERR_SOCKET':
      return 'closed the connection without a response';
    default:
      return `could not be reached: ${code === '' ? cause.message : code}`;
  }
}

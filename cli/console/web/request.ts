export const SESSION_PATH = 'api/session';

/** Dispatched on `window` when a request gets no response. */
export const NO_RESPONSE = 'oncehook-no-response';

/**
 * Calls the console server. Rejects with a message for the operator.
 *
 * @param timeoutMs An action has none, because it may still take effect after one.
 */
export async function request(path: string, init: RequestInit, timeoutMs?: number): Promise<Response> {
  const signals = [init.signal ?? [], timeoutMs === undefined ? [] : AbortSignal.timeout(timeoutMs)].flat();
  const response = await fetch(path, { ...init, signal: AbortSignal.any(signals) }).catch((error: unknown) => {
    if (init.signal?.aborted !== true) dispatchEvent(new CustomEvent(NO_RESPONSE, { detail: path }));
    if (error instanceof DOMException && error.name === 'TimeoutError' && path !== SESSION_PATH)
      throw new Error('The request took too long. Try again, or narrow the search.');
    throw new Error(
      'The console server is not responding. If it has stopped, start it again. If it prints another URL, open that.',
    );
  });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

export async function post<Result>(path: string, body: unknown): Promise<Result> {
  const headers = { 'content-type': 'application/json' };
  return (await request(path, { method: 'POST', headers, body: JSON.stringify(body) })).json();
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export type Query = Readonly<Record<string, string | undefined>>;

/** Appends the parameters that have a value. */
export function withQuery(path: string, query: Query): string {
  const search = new URLSearchParams(
    Object.entries(query).flatMap(([name, value = '']) => (value === '' ? [] : [[name, value]])),
  );
  return search.size === 0 ? path : `${path}?${search}`;
}

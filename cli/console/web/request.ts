/** Calls the console server. Rejects with a message for the operator. */
export async function request(path: string, init: RequestInit): Promise<Response> {
  const response = await fetch(path, init).catch(() => {
    throw new Error('The console server is not responding. Start it again and open the new URL.');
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

import { sha256Hex } from './inbox/inbox-key.ts';

/**
 * A short hash of a query's parameters in any order, or `undefined` if it has none. It shows whether a forwarding URL has the
 * query that the provider sent. The query itself is not stored, because it may hold a token.
 */
export function hashQuery(query: string): string | undefined {
  if (query === '') return undefined;
  const parameters = new URLSearchParams(query);
  // This parameter is part of Twilio's signature, and `forward` computes it again, so the URL need not contain it.
  parameters.delete('bodySHA256');
  parameters.sort();
  return parameters.size === 0 ? undefined : sha256Hex(parameters.toString()).slice(0, 8);
}

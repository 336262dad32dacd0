import type { Source } from '../authoring/define-sources.ts';
import type { InboundRequest } from '../core/event.ts';

/**
 * Returns the URL that the provider signed: `publicUrl`, plus the request's query string unless `publicUrl` has its
 * own. Providers add query parameters, and sign them too.
 *
 * @returns `undefined` for a source without a `publicUrl`.
 */
export function signedUrl({ publicUrl }: Source, { query }: InboundRequest): string | undefined {
  if (publicUrl === undefined || query === '' || publicUrl.includes('?')) return publicUrl;
  return `${publicUrl}?${query}`;
}

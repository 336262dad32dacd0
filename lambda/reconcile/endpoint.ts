import { escapeControls } from '../core/encoding/escape-controls.ts';
import { UserError } from '../core/user-error.ts';
import type { Endpoint, ProviderApi } from '../providers/engine/provider-api.ts';
import type { ProviderClient } from './provider-client.ts';

/**
 * Finds the endpoint at the provider that a source's events go to.
 *
 * @param url The source's, as the provider should have it.
 * @param tell What a refusal says of each endpoint that there is. URLs may have keys in them, and belong into no log.
 * @throws UserError that says how to name it.
 */
export type FindEndpoint = (
  client: Pick<ProviderClient, 'get'>,
  url: string,
  tell: (endpoint: Endpoint) => string,
) => Promise<Endpoint>;

/**
 * Looks at what is known before anything is asked.
 *
 * @param named How somebody calls it.
 * @throws UserError where they must say more.
 */
export function endpointFinder({ title, endpoint }: ProviderApi, named: string | undefined): FindEndpoint {
  if (endpoint.kind === 'listed') {
    return async (client, url, tell) => {
      const { body } = await client.get(endpoint.path);
      const endpoints = endpoint.read(body);
      const found = endpoints.find((each) => (named === undefined ? each.url === url : each.id === named));
      if (found !== undefined) return found;
      const known = endpoints.length === 0 ? 'It has none' : `Say which ${BY_NAME}: ${endpoints.map(tell).join(', ')}`;
      throw new UserError(escapeControls(`${title} has no endpoint ${named ?? `with the URL ${url}`}. ${known}`));
    };
  }
  if (named === undefined || !endpoint.form.test(named)) {
    throw new UserError(`${title} has a list for each webhook: say which ${BY_NAME}, as ${endpoint.example}`);
  }
  return async () => ({ id: named });
}

/** For a person, and for a schedule. */
const BY_NAME = 'with --endpoint, or reconcileEndpoint on the source';

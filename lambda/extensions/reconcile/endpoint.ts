import { escapeControls } from '../../core/encoding/escape-controls.ts';
import { UserError } from '../../core/user-error.ts';
import type { Endpoint, ProviderApi } from './apis/provider-api.ts';
import type { ProviderClient } from './provider-client.ts';

/** The endpoints of a provider account. */
export interface Endpoints {
  /** Those that deliver to the source. One that the user named comes first. */
  readonly own: readonly Endpoint[];
  readonly others: readonly Endpoint[];
}

/**
 * Finds every endpoint that delivers to a source.
 *
 * @param url The source's webhook URL.
 * @param describe Formats an endpoint for the error message. URLs may contain credentials and must not be logged.
 * @throws UserError when there is none.
 */
export type FindEndpoints = (
  client: Pick<ProviderClient, 'get'>,
  url: string,
  describe: (endpoint: Endpoint) => string,
) => Promise<Endpoints>;

/** @throws UserError, before any request, when the provider needs an endpoint ID and `named` is not one. */
export function endpointFinder({ title, endpoint }: ProviderApi, named: string | undefined): FindEndpoints {
  if (endpoint.kind === 'named') {
    if (named === undefined || !endpoint.form.test(named)) {
      throw new UserError(`${title} needs the ID of the webhook. ${SET_IT} ${endpoint.example}.`);
    }
    return async (client) => ({
      own: [endpoint.read(named, (await client.get(endpoint.path(named))).body)],
      others: [],
    });
  }
  return async (client, url, describe) => {
    const all = endpoint.read((await client.get(endpoint.path)).body);
    const first = all.find((each) => (named === undefined ? routeOf(each.url) === routeOf(url) : each.id === named));
    if (first === undefined) {
      const fix = all.length === 0 ? 'Check the API key.' : `${SET_IT} one of: ${all.map(describe).join(', ')}`;
      throw new UserError(escapeControls(`${title} has no endpoint ${named ?? `with the URL ${url}`}. ${fix}`));
    }
    const routes = [routeOf(url), routeOf(first.url)];
    const own = [first, ...all.filter((each) => each !== first && routes.includes(routeOf(each.url)))];
    return { own, others: all.filter((each) => !own.includes(each)) };
  };
}

/** Endpoints that differ only in their query or a trailing slash are meant for the same source. */
const routeOf = (url = ''): string => url.replace(/\/?(\?.*)?$/, '');

const SET_IT = "Set --endpoint, or the source's reconcileEndpoint, to";

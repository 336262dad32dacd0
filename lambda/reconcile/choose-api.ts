import type { Source } from '../authoring/define-sources.ts';
import { type DurationMs, days, milliseconds } from '../core/time.ts';
import { UserError } from '../core/user-error.ts';
import { api as github } from '../providers/apis/github.ts';
import { api as paypal } from '../providers/apis/paypal.ts';
import { api as stripe } from '../providers/apis/stripe.ts';
import type { ProviderApi } from '../providers/engine/provider-api.ts';
import { endpointFinder, type FindEndpoint } from './endpoint.ts';

/** By the name of the preset. */
const APIS: Readonly<Record<string, ProviderApi>> = { github, paypal, stripe };

export const knownApis: readonly ProviderApi[] = Object.values(APIS);

export const longestReach = milliseconds(Math.max(...knownApis.map(({ reach }) => reach)));

/** How the provider of a source is asked, as far as that is known before it is. */
export interface ChosenApi {
  readonly api: ProviderApi;
  /** Where it is, without a slash at the end. */
  readonly url: string;
  readonly findEndpoint: FindEndpoint;
}

/**
 * @param wish What somebody says in the place of the source's own options.
 * @throws UserError where a source cannot be reconciled, or not for so long.
 */
export function chooseApi(
  source: Source,
  last: DurationMs,
  wish: { readonly endpoint?: string | undefined; readonly apiUrl?: string | undefined } = {},
): ChosenApi {
  const api = apiOf(source, last);
  return {
    api,
    url: apiUrl(api, source, wish.apiUrl ?? source.reconcileApiUrl),
    findEndpoint: endpointFinder(api, wish.endpoint ?? source.reconcileEndpoint),
  };
}

/** How far back a run on a schedule looks: what is missing is told for a day at least. */
export const lookBackOf = (every: DurationMs): DurationMs => milliseconds(Math.max(days(1), 2 * every));

/** @throws UserError where a source says how it is reconciled, and cannot be. */
export function checkReconcile(source: Source): void {
  const { name, reconcileEvery: every, reconcileEndpoint: endpoint, reconcileApiUrl: url } = source;
  if (every === undefined && endpoint === undefined && url === undefined) return;
  try {
    const { api } = chooseApi(source, lookBackOf(every ?? days(1)));
    if (every !== undefined && api.endpoint.kind === 'named' && api.endpoint.unscheduled === endpoint) {
      throw new UserError(
        `${api.title} shows ${endpoint} only to a token that lives some minutes: leave reconcileEvery out, and ask with oncehook reconcile`,
      );
    }
  } catch (error) {
    throw error instanceof UserError ? new UserError(`source "${name}" cannot be reconciled: ${error.message}`) : error;
  }
}

function apiOf({ name, provider, id }: Source, last: DurationMs): ProviderApi {
  const api = Object.hasOwn(APIS, provider.name) ? APIS[provider.name] : undefined;
  if (api === undefined) {
    const titles = knownApis.map(({ title }) => title).join(', ');
    throw new UserError(`${provider.name} cannot be asked what it sent: only ${titles} can`);
  }
  if (id !== undefined && !api.listsBodies) {
    throw new UserError(
      `${name} names its events itself, by the option id, and the list of ${api.title} has no bodies to name them by`,
    );
  }
  if (last > api.reach) {
    throw new UserError(
      `the list of ${api.title} goes back ${api.reach / days(1)} days: say --last ${api.reach / days(1)}d`,
    );
  }
  return api;
}

/** @throws UserError for one that a key must not be sent to. */
function apiUrl(api: ProviderApi, { provider }: Source, wanted: string | undefined): string {
  if (wanted === undefined) return provider.testMode === true ? api.url.test : api.url.live;
  const isSafe = /^(https:\/\/|http:\/\/(127\.0\.0\.1|localhost)(:\d+)?(\/|$))/.test(wanted);
  if (isSafe && URL.canParse(wanted)) return wanted.replace(/\/+$/, '');
  throw new UserError('the URL of the API begins with https://: the API key is sent there');
}

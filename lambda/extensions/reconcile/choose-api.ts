import type { Source } from '../../authoring/define-sources.ts';
import { type DurationMs, days, milliseconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import { APP_HOOK, appApi, api as github } from './apis/github.ts';
import { api as paypal } from './apis/paypal.ts';
import type { ProviderApi } from './apis/provider-api.ts';
import { api as stripe } from './apis/stripe.ts';
import { endpointFinder, type FindEndpoints } from './endpoint.ts';

/** Keyed by preset name. */
const APIS: Readonly<Record<string, ProviderApi>> = { github, paypal, stripe };

export const knownApis: readonly ProviderApi[] = Object.values(APIS);

export const WITHOUT_RESEND = 'node_modules/oncehook/docs/operations/reconcile.md#providers-that-cannot-resend';

export const longestRetention = milliseconds(Math.max(...knownApis.map(({ retention }) => retention)));

/** The API of a source's provider. */
export interface ChosenApi {
  readonly api: ProviderApi;
  /** The base URL, without a trailing slash. */
  readonly url: string;
  readonly findEndpoints: FindEndpoints;
}

/**
 * Selects and configures the provider's API for a source.
 *
 * @param overrides Command-line values, which take precedence over the source's options.
 * @throws UserError if the source cannot be reconciled, or `last` exceeds the provider's retention.
 */
export function chooseApi(
  source: Source,
  last: DurationMs,
  overrides: { readonly endpoint?: string | undefined; readonly apiUrl?: string | undefined } = {},
): ChosenApi {
  const api = apiOf(source, last);
  const endpoint = overrides.endpoint ?? source.reconcileEndpoint;
  return {
    api: api === github && endpoint === APP_HOOK ? appApi : api,
    url: apiUrl(api, source, overrides.apiUrl ?? source.reconcileApiUrl),
    findEndpoints: endpointFinder(api, endpoint),
  };
}

/** How far back a scheduled run looks. It is at least a day, so that a missing event is reported for that long. */
export const lookBackOf = (every: DurationMs): DurationMs => milliseconds(Math.max(days(1), 2 * every));

/** @throws UserError when a source has reconcile options that cannot work. */
export function checkReconcile(source: Source): void {
  const { name, reconcileEvery: every, reconcileEndpoint: endpoint, reconcileApiUrl: url } = source;
  if (every === undefined && endpoint === undefined && url === undefined) return;
  try {
    chooseApi(source, lookBackOf(every ?? days(1)));
  } catch (error) {
    throw error instanceof UserError ? new UserError(`source "${name}" cannot be reconciled: ${error.message}`) : error;
  }
}

function apiOf({ name, provider, id }: Source, last: DurationMs): ProviderApi {
  const api = Object.hasOwn(APIS, provider.name) ? APIS[provider.name] : undefined;
  if (api === undefined) {
    const titles = knownApis.map(({ title }) => title).join(', ');
    throw new UserError(
      `Reconciliation does not support ${provider.name}. Supported providers: ${titles}. To recover lost events, see ${WITHOUT_RESEND}`,
    );
  }
  if (id !== undefined && !api.listsBodies) {
    throw new UserError(
      `Source "${name}" has an id function, but ${api.title} does not list the payloads that it needs.`,
    );
  }
  if (last > api.retention) {
    throw new UserError(
      `${api.title} keeps events for ${api.retention / days(1)} days. Use --last ${api.retention / days(1)}d or less.`,
    );
  }
  return api;
}

/** @throws UserError for a URL to which the API key cannot be sent safely. */
function apiUrl(api: ProviderApi, { provider }: Source, wanted: string | undefined): string {
  if (wanted === undefined) return provider.testMode === true ? api.url.test : api.url.live;
  const isSafe = /^(https:\/\/|http:\/\/(127\.0\.0\.1|localhost)(:\d+)?(\/|$))/.test(wanted);
  if (isSafe && URL.canParse(wanted)) return wanted.replace(/\/+$/, '');
  throw new UserError('The API URL must start with https://, because the API key is sent to it.');
}

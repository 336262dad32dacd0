import { days, type EpochMs } from '../../../core/time.ts';
import { valueAt } from '../../../core/unknown-value.ts';
import { textAt } from '../../../providers/engine/read-location.ts';
import type { ProviderApi } from './provider-api.ts';
import { listAt, requiredTextAt, requiredTimeAt } from './read-response.ts';

/** The maximum number of event types in one list request (documented). */
const MAX_TYPES = 20;

/**
 * Stripe's API for listing events, and the request that the Stripe CLI uses to resend one.
 *
 * - `GET /v1/events` goes back 30 days, newest first, with at most 100 events per page. `created` filters by period,
 *   and `types` by up to 20 types (documented). Bodies use the account's API version, which may differ from the
 *   endpoint's (stripe/stripe-cli#306). `pending_webhooks` counts all endpoints (documented), and 0 does not prove
 *   delivery.
 * - `GET /v1/webhook_endpoints` returns each endpoint's URL, types, creation time and status (from the types of stripe
 *   23.1.0). Neither list covers thin event destinations or connected accounts.
 * - `POST /v1/events/<id>/retry` with `webhook_endpoint` is the request that `stripe events resend` sends (from its
 *   source). It is not in the API reference or any SDK, so it could be removed without notice. It works only for an
 *   endpoint that was subscribed to the type when the event occurred, and an expired event gets the error code
 *   `resource_missing` (both from the CLI's issues).
 * - A restricted key needs a permission for each kind of request. A 403 response names the missing one, such as
 *   `webhook_read` (from issues). The permission for `retry` is not published; as a POST, it reportedly needs write
 *   access.
 * - A restricted key may list only the events of resources that it can read. Third parties report this, and it is not
 *   confirmed. A shortened list would look like success, so we ask for those permissions too.
 *
 * @see https://docs.stripe.com/api/events/list
 * @see https://docs.stripe.com/webhooks/process-undelivered-events
 * @see https://github.com/stripe/stripe-cli/blob/master/pkg/cmd/resource/events_resend.go
 * @see https://github.com/stripe/stripe-cli/issues/675
 * @see https://github.com/stripe/stripe-cli/issues/923
 */
export const api: ProviderApi = {
  title: 'Stripe',
  url: { live: 'https://api.stripe.com', test: 'https://api.stripe.com' },
  headers: {},
  permissions: [
    "Read on Events, on Webhook Endpoints and on each event's resource, such as Invoices",
    'Stripe may omit the events of other resources (unconfirmed)',
    'for --resend, Write on Events',
  ].join('; '),
  retention: days(30),
  blindSpot: 'Stripe does not list thin events or events of connected accounts.',
  unlistedTypes: /^v\d+\./,
  listsBodies: true,
  endpoint: {
    kind: 'listed',
    path: '/v1/webhook_endpoints?limit=100',
    read: (body) =>
      listAt(body, 'data').map((endpoint) => ({
        id: requiredTextAt(endpoint, 'id'),
        url: requiredTextAt(endpoint, 'url'),
        types: listAt(endpoint, 'enabled_events').map(String),
        createdAt: requiredTimeAt(endpoint, 'created'),
        isDisabled: valueAt(endpoint, ['status']) === 'disabled',
        isLive: booleanOf(valueAt(endpoint, ['livemode'])),
        isConnect: typeof valueAt(endpoint, ['application']) === 'string',
        apiVersion: apiVersionOf(endpoint),
      })),
  },
  firstPage({ types }, { from, to }) {
    const query = new URLSearchParams({
      limit: '100',
      'created[gte]': inSeconds(from),
      'created[lt]': inSeconds(to),
    });
    if (types.length <= MAX_TYPES && !types.includes('*')) for (const type of types) query.append('types[]', type);
    return `/v1/events?${query}`;
  },
  readPage({ path, body }) {
    const events = listAt(body, 'data').map((event) => ({
      headers: {},
      body: event,
      sentAt: requiredTimeAt(event, 'created'),
      handle: requiredTextAt(event, 'id'),
      pendingEndpoints: numberOf(valueAt(event, ['pending_webhooks'])),
      apiVersion: apiVersionOf(event),
    }));
    const last = events.at(-1);
    if (last === undefined || valueAt(body, ['has_more']) !== true) return { events, next: undefined };
    const [resource, query] = path.split('?');
    const next = new URLSearchParams(query);
    next.set('starting_after', last.handle);
    return { events, next: `${resource}?${next}` };
  },
  resend: ({ id }, { handle }) => ({
    path: `/v1/events/${encodeURIComponent(handle)}/retry`,
    contentType: 'application/x-www-form-urlencoded',
    body: new URLSearchParams({ webhook_endpoint: id }).toString(),
  }),
  isGone: (_status, body) => valueAt(body, ['error', 'code']) === 'resource_missing',
};

const inSeconds = (at: EpochMs): string => String(at / 1000);

const apiVersionOf = (object: unknown): string | undefined => textAt({ json: ['api_version'] }, {}, object);

const booleanOf = (value: unknown): boolean | undefined => (typeof value === 'boolean' ? value : undefined);

const numberOf = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);

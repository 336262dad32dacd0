import { days, type EpochMs, toIso } from '../../../core/time.ts';
import { valueAt } from '../../../core/unknown-value.ts';
import { textAt } from '../../../providers/engine/read-location.ts';
import type { ProviderApi } from './provider-api.ts';
import { listAt, requiredTextAt, requiredTimeAt } from './read-response.ts';

/**
 * PayPal's API for event notifications. The list covers a whole app, not a single webhook.
 *
 * - `GET /v1/notifications/webhooks-events` takes `start_time`, `end_time` and `page_size`, and may return a short page
 *   (documented; the maximum page size is not). The `next` link leads to the next page (unconfirmed). Only its path is
 *   used, because the links in PayPal's examples have a different host. The entries are the events as they were sent.
 * - The events dashboard goes back 30 days (documented), and the list is assumed to do the same.
 * - `GET /v1/notifications/webhooks` returns each webhook's URL and event types; `*` means all types (unconfirmed).
 * - `POST …/webhooks-events/<id>/resend` takes webhook IDs and responds 202. It does not resend a pending notification,
 *   which PayPal keeps retrying (documented).
 * - The API key is the app's client ID and secret, which `/v1/oauth2/token` exchanges for a token (documented).
 *
 * @see https://developer.paypal.com/api/webhooks/v1/
 * @see https://github.com/paypal/paypal-rest-api-specifications/blob/main/openapi/notifications_webhooks_v1.json
 * @see https://developer.paypal.com/api/rest/webhooks/events-dashboard
 */
export const api: ProviderApi = {
  title: 'PayPal',
  url: { live: 'https://api-m.paypal.com', test: 'https://api-m.sandbox.paypal.com' },
  headers: {},
  tokenPath: '/v1/oauth2/token',
  permissions: "the app's client ID and secret, as CLIENT_ID:SECRET",
  retention: days(30),
  blindSpot: 'PayPal lists the events of the whole app, including those sent only to another webhook.',
  listsBodies: true,
  endpoint: {
    kind: 'listed',
    path: '/v1/notifications/webhooks',
    read: (body) =>
      listAt(body, 'webhooks').map((webhook) => ({
        id: requiredTextAt(webhook, 'id'),
        url: requiredTextAt(webhook, 'url'),
        types: listAt(webhook, 'event_types').map((type) => requiredTextAt(type, 'name')),
      })),
  },
  firstPage: (_endpoint, { from, to }) =>
    `/v1/notifications/webhooks-events?${new URLSearchParams({ page_size: '100', start_time: inSeconds(from), end_time: inSeconds(to) })}`,
  readPage({ body }, { from, to }) {
    const events = listAt(body, 'events').map((event) => ({
      headers: {},
      body: event,
      sentAt: requiredTimeAt(event, 'create_time'),
      handle: requiredTextAt(event, 'id'),
    }));
    const links = valueAt(body, ['links']);
    const next = Array.isArray(links) ? links.find((link) => valueAt(link, ['rel']) === 'next') : undefined;
    const href = textAt({ json: ['href'] }, {}, next);
    return {
      // PayPal's `end_time` is inclusive, but the period's end is exclusive.
      events: events.filter(({ sentAt }) => sentAt >= from && sentAt < to),
      next: href?.replace(/^https?:\/\/[^/]+/, ''),
    };
  },
  resend: ({ id }, { handle }) => ({
    path: `/v1/notifications/webhooks-events/${encodeURIComponent(handle)}/resend`,
    contentType: 'application/json',
    body: JSON.stringify({ webhook_ids: [id] }),
  }),
  isGone: (status) => status === 404,
};

/** Formats a time without milliseconds, as in PayPal's documentation. */
const inSeconds = (at: EpochMs): string => toIso(at).replace(/\.\d+Z$/, 'Z');

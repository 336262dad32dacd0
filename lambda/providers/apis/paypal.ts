import { days, type EpochMs, toIso } from '../../core/time.ts';
import type { ProviderApi } from '../engine/provider-api.ts';
import { listAt, momentAt, nameAt } from '../engine/read-answer.ts';
import { textAt, valueAt } from '../engine/read-location.ts';

/**
 * PayPal's list of event notifications, of an app as a whole.
 *
 * - `GET /v1/notifications/webhooks-events` takes `start_time`, `end_time` and `page_size`, and may answer fewer than a page
 *   holds (documented; how many one may ask for is not). The next page is the link `next` (recalled, not confirmed), of
 *   which the path alone counts: the links in PayPal's examples have another host. The entries are the events as sent.
 * - The events dashboard goes back 30 days (documented), and the list is taken to do the same.
 * - `GET /v1/notifications/webhooks` has each webhook's URL and event types; `*` is all of them (recalled).
 * - `POST …/webhooks-events/<id>/resend` with the ids of webhooks answers 202. A notification that is still pending is not
 *   sent again by it: PayPal goes on trying (documented).
 * - The key is an app's client id and secret, for which `/v1/oauth2/token` gives a token (documented).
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
        id: nameAt(webhook, 'id'),
        url: nameAt(webhook, 'url'),
        types: listAt(webhook, 'event_types').map((type) => nameAt(type, 'name')),
      })),
  },
  firstPage: (_endpoint, { from, to }) =>
    `/v1/notifications/webhooks-events?${new URLSearchParams({ page_size: '100', start_time: inSeconds(from), end_time: inSeconds(to) })}`,
  readPage({ body }, { from, to }) {
    const events = listAt(body, 'events').map((event) => ({
      headers: {},
      body: event,
      sentAt: momentAt(event, 'create_time'),
      handle: nameAt(event, 'id'),
    }));
    const links = valueAt(body, ['links']);
    const next = Array.isArray(links) ? links.find((link) => valueAt(link, ['rel']) === 'next') : undefined;
    const href = textAt({ json: ['href'] }, {}, next);
    return {
      // PayPal counts the end of a period in.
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

/** As its documents write a time. */
const inSeconds = (at: EpochMs): string => toIso(at).replace(/\.\d+Z$/, 'Z');

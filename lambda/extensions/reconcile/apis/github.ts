import { days, seconds } from '../../../core/time.ts';
import { valueAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { APP_KEY_ADVICE, decodeAppKey, isAppKey, signAppJwt } from './github-app-key.ts';
import type { ProviderApi } from './provider-api.ts';
import { listAt, requiredTextAt, requiredTimeAt } from './read-response.ts';

export const APP_HOOK = 'app/hook';

/** Events that GitHub sends without a subscription. */
const ALWAYS_SENT = new Set([
  'ping',
  'installation',
  'installation_repositories',
  'github_app_authorization',
  'check_run',
  'check_suite',
  'marketplace_purchase',
]);

const failureOf = (status: number): number | undefined => (status >= 300 ? status : undefined);

/**
 * GitHub's API for the deliveries of one repository, organisation or App webhook.
 *
 * - `GET …/deliveries` returns at most 100 entries per page and has no time filter. The next page's `cursor` is in the
 *   `link` header (documented). The newest entries come first (unconfirmed), so paging stops at a page that is entirely
 *   older than the period.
 * - The list has one entry per attempt, without the body. All attempts share `guid`, which is the `x-github-delivery`
 *   header. `redelivery` marks the later ones, and `status_code` is the response. `id` identifies the attempt; it is a
 *   64-bit integer (documented), which JavaScript rounds (reported in an SDK issue in 2026).
 * - `POST …/deliveries/<id>/attempts` redelivers and responds 202. It works for deliveries of the last 3 days (both
 *   documented).
 * - A fine-grained token needs the repository permission "Webhooks": read to list, and write to redeliver. A classic
 *   token needs `admin:repo_hook` or `admin:org_hook` (documented for reading and for organisations, otherwise
 *   unconfirmed). An App's webhook needs the App's own JWT, which is valid for at most 10 minutes (both documented).
 *
 * @see https://docs.github.com/en/rest/repos/webhooks
 * @see https://docs.github.com/en/rest/orgs/webhooks
 * @see https://docs.github.com/en/rest/apps/webhooks
 * @see https://docs.github.com/en/apps/creating-github-apps/authenticating-with-a-github-app/generating-a-json-web-token-jwt-for-a-github-app
 * @see https://github.com/octokit/request.js/issues/797
 * @see https://docs.github.com/en/webhooks/testing-and-troubleshooting-webhooks/redelivering-webhooks
 */
export const api: ProviderApi = {
  title: 'GitHub',
  url: { live: 'https://api.github.com', test: 'https://api.github.com' },
  // GitHub's support for this version ends on 10 March 2028.
  // https://docs.github.com/en/rest/about-the-rest-api/api-versions
  headers: { accept: 'application/vnd.github+json', 'x-github-api-version': '2022-11-28' },
  permissions: 'Read on Webhooks; for --resend, Write on Webhooks',
  signerOf(key) {
    if (isAppKey(key))
      throw new UserError(`This webhook needs an access token. An App's key works only for ${APP_HOOK}.`);
    return undefined;
  },
  retention: days(3),
  blindSpot: 'GitHub does not list events that it never sent, such as those over 25 MB.',
  // https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api
  resendInterval: seconds(1),
  listsBodies: false,
  listsAttempts: true,
  endpoint: {
    kind: 'named',
    form: /^(repos\/[\w.-]+\/[\w.-]+\/hooks\/\d+|orgs\/[\w.-]+\/hooks\/\d+|app\/hook)$/,
    example: 'repos/OWNER/REPOSITORY/hooks/ID, orgs/ORGANISATION/hooks/ID or app/hook',
    path: (id) => (id === APP_HOOK ? '/app' : `/${id}`),
    read: (id, body) => ({
      id,
      types: listAt(body, 'events').map(String),
      isDisabled: valueAt(body, ['active']) === false,
    }),
  },
  subscriptionOf(type) {
    const [event = type] = type.split('.');
    return ALWAYS_SENT.has(event) ? undefined : event;
  },
  firstPage: ({ id }) => `/${id}/deliveries?per_page=100`,
  readPage({ path, body, headers }, { from, to }) {
    const attempts = listAt(body).map((attempt) => ({
      headers: {
        'x-github-delivery': requiredTextAt(attempt, 'guid'),
        'x-github-event': requiredTextAt(attempt, 'event'),
      },
      body: attempt,
      sentAt: requiredTimeAt(attempt, 'delivered_at'),
      handle: requiredTextAt(attempt, 'id'),
      deliveryId: requiredTextAt(attempt, 'guid'),
      pendingEndpoints: /^2/.test(requiredTextAt(attempt, 'status_code')) ? 0 : 1,
      failedStatus: failureOf(Number(requiredTextAt(attempt, 'status_code'))),
      isRedelivery: valueAt(attempt, ['redelivery']) === true,
    }));
    const events = attempts.filter(({ isRedelivery, sentAt }) => !isRedelivery && sentAt >= from && sentAt < to);
    const redeliveries = attempts.filter(({ isRedelivery }) => isRedelivery);
    const isBefore = attempts.length > 0 && attempts.every(({ sentAt }) => sentAt < from);
    const cursor = /[?&]cursor=([^&>]+)[^>]*>; *rel="next"/.exec(headers['link'] ?? '')?.[1];
    const next = `${path.replace(/&cursor=.*$/, '')}&cursor=${cursor}`;
    return { events, redeliveries, next: isBefore || cursor === undefined ? undefined : next };
  },
  resend: ({ id }, { handle }) => ({
    path: `/${id}/deliveries/${handle}/attempts`,
    contentType: 'application/json',
    body: '',
  }),
  isGone: (status) => status === 404,
};

/** The API for {@link APP_HOOK}. */
export const appApi: ProviderApi = {
  ...api,
  keyAdvice: APP_KEY_ADVICE,
  signerOf(text) {
    const key = isAppKey(text) ? decodeAppKey(text) : undefined;
    return key && ((now) => signAppJwt(key, now));
  },
};

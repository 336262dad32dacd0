/**
 * Error messages of forwarding. They name the host only: a path, a query or a response body may hold secrets. An inbox
 * row keeps 300 characters, so the likeliest cause comes first.
 */

import { isDelivered, type PostResult } from '../../core/ports.ts';
import type { RouteMark } from './protocol/route-mark.ts';
import { firewallOf, markOf } from './response-origin.ts';

/** The details of a route that an error message may include. */
export interface RouteNames {
  readonly host: string;
  /** The key of the signing secret. */
  readonly secret: string;
  /** What looks wrong with the secret's value. It is mentioned only after a rejection, because it may be valid. */
  readonly secretMistake?: string | undefined;
  /** Whether the URL has a character that was probably pasted by accident. */
  readonly isUrlSuspect?: boolean;
}

/** Creates a forwarding error. It has no stack, because no frame is in the user's code. */
export const forwardFailed = (message: string): Error =>
  Object.assign(new Error(message), { name: 'ForwardFailed', stack: '' });

/** Says what happened to an event's request, and what to check. */
export function explainFailure(response: PostResult, names: RouteNames): string {
  const { host } = names;
  if (response.kind === 'no-answer')
    return `No response from ${host} (${response.reason}). ${adviceForCode(response.reason)}`;
  return `${host} responded with ${response.status}. ${adviceForOrigin(response, names) ?? adviceForStatus(response.status, names)}`;
}

/** Says why a probe did not find a working `db.route`. */
export function explainProbeFailure(response: PostResult, names: RouteNames): string {
  const { host } = names;
  if (response.kind === 'no-answer')
    return `No response from ${host} to the probe (${response.reason}). ${adviceForCode(response.reason)}`;
  const start = `${host} responded to the probe with ${response.status}`;
  const advice = adviceForOrigin(response, names);
  if (advice !== undefined) return `${start}. ${advice}`;
  if (isDelivered(response))
    return `${start}, but without db.route's mark. It is a catch-all, sign-in or maintenance page, or a route that does not verify signatures.${pastedUrl(names)}`;
  return isRejection(response.status)
    ? `${start}, but without db.route's mark. Wrap the route in db.route, and verify the provider's signature inside the wrapped handler, not in middleware. Check that no login or firewall blocks it.`
    : // A probe has no type, so a 404 means the same as a 405.
      `${start}. ${adviceForStatus(response.status === 404 ? 405 : response.status, names)}`;
}

/** Explains why an event is parked after a 2xx response that lacked `db.route`'s `oncehook-route` header. */
export const explainUnconfirmed = (status: number, { host }: RouteNames): string =>
  `${host} responded with ${status}, but without db.route's mark, so the route may or may not have run. If your data shows that it did, discard the event. Otherwise run dlq redrive --process-unconfirmed.`;

/** Whether a status is one with which routes commonly reject a signature. */
export const isRejection = (status: number): boolean => [400, 401, 403].includes(status);

const SEE_LOG = "See the application's log.";

const LIST_TYPES = "If the route rejects types that it does not handle, list its types instead of '*'.";

const SEE_HOSTS = 'See docs/guides/hosts.md.';

const checkSecret = ({ secret, secretMistake }: RouteNames): string =>
  secretMistake === undefined
    ? `Check that the secret "${secret}" holds the value that the route verifies with.`
    : `The secret "${secret}" ${secretMistake}. Check that it holds the value that the route verifies with.`;

const pastedUrl = ({ isUrlSuspect }: RouteNames): string =>
  isUrlSuspect === true ? ' The URL has a space, quote, invisible character or final punctuation mark.' : '';

function adviceForOrigin(response: PostResult, names: RouteNames): string | undefined {
  const mark = markOf(response);
  if (mark !== undefined) return adviceForMark(mark, response, names);
  const firewall = firewallOf(response);
  return firewall && `${firewall.name} stopped the request (${firewall.header}). ${firewall.advice} ${SEE_HOSTS}`;
}

function adviceForCode(code: string): string {
  switch (code) {
    case 'ADDRESS_REFUSED':
      return 'A private address needs allowPrivateNetwork, a public one needs https://, and loopback works only locally.';
    case 'TIMEOUT':
    case 'INVOCATION_ENDED':
      return 'The route may still be running. If it is slow, raise timeoutSeconds and workTimeoutSeconds.';
    case 'ECONNRESET':
      return `The connection was closed. ${SEE_LOG}`;
    case 'HPE_HEADER_OVERFLOW':
      return "The response's headers exceed 128 KiB. The route may have run.";
    case 'ENOTFOUND':
      return "The host name does not exist, or has no address that Lambda can reach. Check the URL's spelling.";
    case 'ERR_INVALID_CHAR':
      return 'A header has a line break or another control character. Check the secrets in `headers`.';
    default:
      return /CERT|SSL|TLS|EPROTO|SIGNATURE/.test(code)
        ? 'Check that it serves HTTPS with a trusted certificate.'
        : 'Check the URL, and that the application is running.';
  }
}

function adviceForStatus(status: number, names: RouteNames): string {
  if (status >= 300 && status < 400)
    return `Redirects are not followed. Use the final URL (check www and the trailing slash), and exempt it from login.${pastedUrl(names)}`;
  switch (status) {
    case 400:
    case 422:
      return names.secretMistake === undefined
        ? `${SEE_LOG} ${LIST_TYPES} ${checkSecret(names)}`
        : `${checkSecret(names)} ${SEE_LOG}`;
    case 401:
    case 403:
      return `${checkSecret(names)} A login, firewall or IP allowlist can also block the request. ${SEE_HOSTS}`;
    case 404:
      return `Check the URL's path, and that the route accepts POST.${pastedUrl(names)} ${LIST_TYPES}`;
    case 405:
      return `Check the URL's path, and that the route accepts POST.${pastedUrl(names)}`;
    case 413:
      return "The body exceeds a size limit. Raise the limit of the proxy or of the route's body parser.";
    case 415:
      return "The route does not accept the provider's content type or encoding. Check its body parser.";
    case 429:
      return `A rate limit was exceeded. Set the source's rateLimit below it, or exempt the route. ${SEE_HOSTS}`;
    case 502:
    case 503:
    case 504:
      return `A gateway could not reach the application, or it is overloaded or too slow. ${SEE_LOG}`;
    default:
      // Some routes let a verifier's exception become a 500.
      return status === 500 && names.secretMistake !== undefined ? `${SEE_LOG} ${checkSecret(names)}` : SEE_LOG;
  }
}

function adviceForMark(mark: RouteMark, response: PostResult, names: RouteNames): string {
  const word = 'reason' in mark ? mark.reason : mark.kind;
  if (word === 'wrong-secret') return `db.route rejected the signature. ${checkSecret(names)}`;
  // These statuses come from the route's own code, so they get the same advice as without `db.route`. 401 and 403 are
  // left out, because their advice mentions a firewall.
  if (word === 'rolled-back' && response.kind === 'answered' && [400, 413, 415, 422].includes(response.status))
    return `db.route rolled back. ${adviceForStatus(response.status, names)}`;
  if (word === 'rolled-back' && response.kind === 'answered' && response.status === 404)
    return `db.route rolled back. The route ran, so the URL is right. ${LIST_TYPES} ${SEE_LOG}`;
  return `db.route ${Object.hasOwn(MARKS, word) ? MARKS[word] : `reported "${word}". ${SEE_LOG}`}`;
}

const MARKS: Readonly<Record<string, string>> = {
  'rolled-back': "rolled back. See the application's log.",
  busy: 'is busy.',
  'database-unavailable': "cannot reach its database. See the application's log.",
  missing: 'got no oncehook-forward header. Let your proxy pass it on.',
  malformed: 'cannot read the oncehook-forward header. Let your proxy pass it on unchanged.',
  'unknown-version': 'is from an older release. Upgrade oncehook in the application.',
  expired: "got the request after its deadline. Check the application's clock.",
  altered:
    "got a changed request. Let proxies and middleware pass on the body and the provider's headers unchanged. The application's log names a missing header.",
  'no-secret': "has no secret. Set it in the application's environment.",
  'not-ambient': 'needs a database client that is wrapped with ambient().',
  'missing-table': "cannot find Oncehook's tables. Apply the output of `oncehook postgres schema`.",
  'schema-version': "found another version of Oncehook's tables. Apply the output of `oncehook postgres schema`.",
  'permission-denied': "is denied access to Oncehook's tables. Grant the application's database role access to them.",
  'no-transactions': 'needs a database driver that supports transactions.',
  'no-pool': "needs Kysely's pool to handle connection errors. Use fromKysely(db, pool).",
  isolation: 'cannot give a nested transaction a stricter isolation level. Set the `isolation` option of postgres().',
  'body-consumed': 'cannot verify a body that was already read. Run it before the middleware that reads the body.',
  'transaction-control': "does not allow BEGIN or COMMIT on the shared client. Use the client's transaction API.",
  'newer-record':
    'has a newer record of this event, so it was already applied. To apply it again, replay it from the receiver that applied it, which repeats its writes.',
  'incomplete-record':
    "found that the route ran COMMIT and did not finish. Undo its writes, delete the event's row from oncehook_events, then redrive.",
};

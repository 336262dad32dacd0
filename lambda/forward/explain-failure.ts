/** Error messages of forwarding. They name the host only: a path, a query or a response body may hold secrets. */
import type { RouteMark } from '../core/forward/route-mark.ts';
import type { PostAnswer } from '../core/ports.ts';

/** What an error message may say about a route. */
export interface RouteNames {
  readonly host: string;
  /** The key of the signing secret. */
  readonly secret: string;
}

/** It has no stack, because no frame is in the user's code. */
export const forwardFailed = (message: string): Error =>
  Object.assign(new Error(message), { name: 'ForwardFailed', stack: '' });

/** Says what happened and what to check. */
export function explainFailure(
  response: PostAnswer,
  mark: RouteMark | undefined,
  { host, secret }: RouteNames,
): string {
  if (response.kind === 'no-answer')
    return `No response from ${host} (${response.reason}). ${adviceForCode(response.reason)}`;
  const advice = mark === undefined ? adviceForStatus(response.status, secret) : adviceForMark(mark, secret);
  return `${host} responded with ${response.status}. ${advice}`;
}

const SEE_LOG = "See the application's log.";

const checkSecret = (key: string): string =>
  `Check that the secret "${key}" holds the value that the route verifies with`;

function adviceForCode(code: string): string {
  switch (code) {
    case 'ADDRESS_REFUSED':
      return 'A private address needs allowPrivateNetwork, a public one needs https://, and loopback works only locally.';
    case 'TIMEOUT':
    case 'INVOCATION_ENDED':
      return 'The route may still be running. If it is slow, raise timeoutSeconds and workTimeoutSeconds.';
    case 'ECONNRESET':
      return `The connection was closed. ${SEE_LOG}`;
    case 'ERR_INVALID_CHAR':
      return 'A header has a line break or another control character. Check the secrets in `headers`.';
    default:
      return /CERT|SSL|TLS|EPROTO|SIGNATURE/.test(code)
        ? 'Check that it serves HTTPS with a trusted certificate.'
        : 'Check the URL, and that the application is running.';
  }
}

function adviceForStatus(status: number, secret: string): string {
  if (status >= 300 && status < 400)
    return 'Redirects are not followed. Use the final URL (check www and the trailing slash), and exempt it from login.';
  if (status === 404 || status === 405) return "Check the URL's path, and that the route accepts POST.";
  return [400, 401, 403].includes(status)
    ? `${checkSecret(secret)}, and that no login or firewall blocks it.`
    : SEE_LOG;
}

function adviceForMark(mark: RouteMark, secret: string): string {
  const word = 'reason' in mark ? mark.reason : mark.kind;
  if (word === 'wrong-secret') return `db.route rejected the signature. ${checkSecret(secret)}.`;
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
  altered: "got a changed request. Let proxies and middleware pass on the body and the provider's headers unchanged.",
  'no-secret': "has no secret. Set it in the application's environment.",
  'not-ambient': 'needs a database client that is wrapped with ambient().',
  'missing-table': "cannot find Oncehook's tables. Apply the output of `oncehook postgres schema`.",
  'schema-version': "found another version of Oncehook's tables. Apply the output of `oncehook postgres schema`.",
  'permission-denied': "may not use Oncehook's tables. Grant the application's database role access to them.",
  'no-transactions': 'needs a database driver that supports transactions.',
  'no-pool': "needs Kysely's pool to handle connection errors. Use fromKysely(db, pool).",
  isolation: 'cannot give a nested transaction a stricter isolation level. Set the `isolation` option of postgres().',
  'body-consumed': 'cannot verify a body that was already read. Run it before the middleware that reads the body.',
  'transaction-control': "does not allow BEGIN or COMMIT on the shared client. Use the client's transaction API.",
  'newer-record': 'has a newer record of this event. Give each receiver its own schema.',
  'incomplete-record':
    "found that the route ran COMMIT and did not finish. Undo its writes, delete the event's row from oncehook_events, then redrive.",
};

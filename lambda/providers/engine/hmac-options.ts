import type { GenericOptions } from './generic-options.ts';
import type { LocationText } from './location.ts';

/** How a provider without a preset signs its deliveries and identifies its events. Header names are case-insensitive. */
export interface HmacOptions extends GenericOptions {
  /** The signature header. It may be repeated, or list several signatures with commas. One match is enough. */
  readonly header: string;
  /** The hash function of the HMAC. @default 'sha256' */
  readonly hash?: 'sha1' | 'sha256' | 'sha512';
  /** The encoding of the signature. @default 'hex' */
  readonly encoding?: 'hex' | 'base64';
  /** A fixed string before the signature, such as `sha256=`. */
  readonly prefix?: string;
  /**
   * A template of the signed content, with `{body}` and optionally `{timestamp}` and `{id}`.
   *
   * @default '{body}'
   */
  readonly signed?: string;
  /** The header that holds `{timestamp}`. It must be within 300 seconds of now, unless the source sets `toleranceSeconds`. */
  readonly timestampHeader?: string;
  /** The unit of that timestamp. @default 's' */
  readonly timestampUnit?: 's' | 'ms';
  /** The header that holds `{id}`. */
  readonly idHeader?: string;
  /** How the secret is decoded into key bytes. @default 'utf8' */
  readonly secretEncoding?: 'utf8' | 'base64' | 'hex';
  /** Whether whitespace around the signature and upper-case hex digits are accepted. @default true */
  readonly lenient?: boolean;
  /** Whether a compressed body is signed as sent or after decompression. @default 'wire' */
  readonly signs?: 'wire' | 'inflated';

  /**
   * Where the event ID is; of several locations, the first with a value. Prefer the body, because only `idHeader` is signed.
   * The values of a nested list are joined, as in `[['$.event', '$.payload.uri']]`, and skipped if one is missing.
   *
   * For providers without IDs, `body-hash` treats equal bodies as duplicates, and `delivery` makes every delivery a new
   * event, including a retry. With `batch`, say what an equal entry in a different batch is: a duplicate (`entry-hash`) or a
   * new event (`batch-position`). Otherwise it is parked as `ambiguous-id`.
   *
   * Each of these names can also end a list of locations. Without one, an event that lacks an ID is parked.
   */
  readonly id:
    | LocationText
    | 'body-hash'
    | 'delivery'
    | 'entry-hash'
    | 'batch-position'
    | readonly (LocationText | readonly LocationText[] | 'body-hash' | 'delivery' | 'entry-hash' | 'batch-position')[];
  /**
   * Set it if the provider never gives two events one ID, but its retries change the body. Otherwise a delivery with a known
   * ID is parked as `ambiguous-id` if its type or body differs.
   *
   * @default false
   */
  readonly uniqueIds?: boolean;
  /** The array of events in a batch; `$` is the body itself. Other paths are then relative to each entry. */
  readonly batch?: '$' | `$.${string}`;
  /**
   * Headers that handlers see, besides `content-type`, `user-agent` and those used as locations. Headers that authenticate,
   * such as the signature, `authorization` and `cookie`, are rejected.
   */
  readonly headers?: readonly string[];

  /** The HTTP status of a successful response. @default 200 */
  readonly successStatus?: 200 | 204;
  /** A fixed plain-text body for successful responses, in place of the JSON outcome. */
  readonly successBody?: string;
  /** Whether all responses have an empty body, as Xero requires. `x-oncehook-outcome` is still set. @default false */
  readonly emptyAnswers?: boolean;
  /** How long the provider waits for a response, if known. */
  readonly deadlineSeconds?: number;
  /** How long the provider may retry an event. @default 72 */
  readonly retryHorizonHours?: number;
  /** Whether the provider retries failed deliveries automatically. If not, events are queued before they are processed. */
  readonly redelivers: boolean;
}

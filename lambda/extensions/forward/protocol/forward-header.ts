/**
 * The header by which `forward` tells `db.route` which event a request carries. The two are deployed separately, so
 * the format is versioned: `v1.<payload>.<mac>`, both parts in base64url. The payload is JSON, and the MAC is the
 * HMAC-SHA256 of `v1.<payload>`.
 *
 * The key is derived with HKDF. The secret also signs provider payloads, which a third party can influence, so no
 * provider signature may be usable as this key or as a MAC.
 */

import { createHash, createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';
import { createFieldReader, type Fields } from '../../../core/encoding/fields.ts';
import type { DedupWindow } from '../../../core/inbox/dedup-window.ts';
import { type EpochMs, type EpochSeconds, epochMs, milliseconds, seconds, toEpochSeconds } from '../../../core/time.ts';

/** The name of the request header. */
export const FORWARD_HEADER = 'oncehook-forward';

/** How long after its deadline a request is still accepted, because the two clocks can differ. */
export const CLOCK_SKEW = seconds(60);

const VERSION = 'v1';

/** One attempt to forward an event. */
export interface ForwardedAttempt {
  /** The inbox key, `<source>#<event ID>`. */
  readonly key: string;
  /** Increases when the event is replayed. */
  readonly generation: number;
  /** Whether an operator asked for the event to be applied again. See `record-life.ts`. */
  readonly replay?: boolean | undefined;
  /** The receiver's dedup window. `testReceiver` sends neither this field nor `replay`. */
  readonly dedupWindow?: DedupWindow | undefined;
  /** The lock that the attempt holds, for `serialize` or `order`. */
  readonly lock?: { readonly key: string; readonly epoch: number } | undefined;
  /** The event's position under `order`, as decimal text. */
  readonly sequence?: string | undefined;
  /** When `forward` stops waiting for the response. */
  readonly deadline: EpochMs;
  /** When the application may delete its record of the event. */
  readonly recordExpiresAt: EpochSeconds;
  /** Whether the route reported that an earlier attempt's writes were rolled back. See `route-warnings.ts`. */
  readonly followsRollback?: boolean | undefined;
  /** Set by {@link probeAttempt}. The route must not run. */
  readonly probe?: true | undefined;
}

/**
 * Creates the header content of a probe, a request that checks a URL for `db.route` without sending an event.
 *
 * The deadline is 0, so that a route which overlooks `probe` rejects the request instead of running it. The real deadline
 * is in `recordExpiresAt`. The key cannot match an event's, because source names have no colon.
 */
export const probeAttempt = (deadline: EpochMs): ForwardedAttempt => ({
  key: 'probe:#',
  generation: 0,
  deadline: epochMs(0),
  recordExpiresAt: toEpochSeconds(deadline),
  probe: true,
});

/** Why a forwarding header was rejected. `altered` means that it is authentic, but the request has changed. */
export type HeaderRejection = 'missing' | 'malformed' | 'unknown-version' | 'wrong-secret' | 'expired' | 'altered';

/** The result of {@link verifyForwardHeader}. */
export type HeaderVerdict =
  | { readonly kind: 'valid'; readonly attempt: ForwardedAttempt; readonly body: Uint8Array }
  /** `absent` lists the covered headers that an altered request lacks. */
  | { readonly kind: 'rejected'; readonly reason: HeaderRejection; readonly absent?: string };

/** Returns the header's value. It covers `attempt`, the body and all of `headers`, whose names must be lowercase. */
export function signForwardHeader(
  attempt: ForwardedAttempt,
  request: { readonly headers: Readonly<Record<string, string>>; readonly body: Uint8Array },
  secret: string,
): string {
  const { key, generation, replay, dedupWindow, lock, deadline, recordExpiresAt, followsRollback, probe } = attempt;
  const names = Object.keys(request.headers).sort();
  const payload = JSON.stringify({
    key,
    generation,
    replay,
    dedupWindow,
    lockKey: lock?.key,
    epoch: lock?.epoch,
    sequence: attempt.sequence,
    deadline: Math.floor(deadline),
    recordExpiresAt,
    followsRollback,
    probe,
    headers: names.join(' '),
    headersHash: hashHeaders(names, (name) => request.headers[name]),
    bodyHash: sha256(request.body),
  });
  const signed = `${VERSION}.${Buffer.from(payload).toString('base64url')}`;
  return `${signed}.${macOf(signed, secret)}`;
}

/**
 * Verifies a request against any of `secrets`, ignoring empty ones.
 *
 * @param request `readBody` is called only for an authentic header, so an unauthenticated body is never buffered.
 */
export async function verifyForwardHeader(
  request: { readonly header: ReadHeader; readonly readBody: () => Promise<Uint8Array> },
  secrets: readonly string[],
  now: EpochMs,
): Promise<HeaderVerdict> {
  const value = request.header(FORWARD_HEADER) ?? undefined;
  if (value === undefined) return rejected('missing');
  if (/^v\d+\./.test(value) && !value.startsWith(`${VERSION}.`)) return rejected('unknown-version');
  const [, encoded, mac] = /^v1\.([\w-]+)\.([\w-]{43})$/.exec(value) ?? [];
  if (encoded === undefined || mac === undefined) return rejected('malformed');
  const isSigner = (secret: string) =>
    secret !== '' && timingSafeEqual(Buffer.from(macOf(`${VERSION}.${encoded}`, secret)), Buffer.from(mac));
  if (!secrets.some(isSigner)) return rejected('wrong-secret');

  const payload = decodePayload(encoded);
  if (payload === undefined) return rejected('malformed');
  const { attempt, names, headersHash, bodyHash } = payload;
  if (now > attempt.deadline + CLOCK_SKEW) return rejected('expired');
  if (hashHeaders(names, request.header) !== headersHash) {
    const absent = names.filter((name) => typeof request.header(name) !== 'string').join(', ');
    return { kind: 'rejected', reason: 'altered', ...(absent !== '' && { absent }) };
  }
  const body = await request.readBody();
  return sha256(body) === bodyHash ? { kind: 'valid', attempt, body } : rejected('altered');
}

type ReadHeader = (name: string) => string | null | undefined;

const rejected = (reason: HeaderRejection): HeaderVerdict => ({ kind: 'rejected', reason });

const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('base64url');

/**
 * Trims values and treats a missing header as empty, because HTTP parsers strip whitespace and proxies drop empty
 * headers.
 */
const hashHeaders = (names: readonly string[], header: ReadHeader): string =>
  sha256(JSON.stringify(names.map((name) => header(name)?.trim() ?? '')));

function macOf(signed: string, secret: string): string {
  const key = hkdfSync('sha256', secret, '', `${FORWARD_HEADER} ${VERSION}`, 32);
  return createHmac('sha256', Buffer.from(key)).update(signed).digest('base64url');
}

function decodePayload(encoded: string) {
  const { text, count, time, optional } = createFieldReader((what) => new Error(what));
  try {
    const fields: Fields = JSON.parse(Buffer.from(encoded, 'base64url').toString());
    const lockKey = optional(fields, 'lockKey', text);
    const probe = fields['probe'] === true ? true : undefined;
    const recordExpiresAt = epochMs(count(fields, 'recordExpiresAt') * 1000);
    const attempt: ForwardedAttempt = {
      key: text(fields, 'key'),
      generation: count(fields, 'generation'),
      replay: optional(fields, 'replay', () => fields['replay'] === true),
      dedupWindow: optional(fields, 'dedupWindow', () =>
        fields['dedupWindow'] === 'forever' ? 'forever' : milliseconds(count(fields, 'dedupWindow')),
      ),
      lock: lockKey === undefined ? undefined : { key: lockKey, epoch: count(fields, 'epoch') },
      sequence: optional(fields, 'sequence', text),
      deadline: probe ? recordExpiresAt : time(fields, 'deadline'),
      ...(fields['followsRollback'] === true && { followsRollback: true }),
      recordExpiresAt: toEpochSeconds(recordExpiresAt),
      probe,
    };
    const names = text(fields, 'headers').match(/\S+/g) ?? [];
    return { attempt, names, headersHash: text(fields, 'headersHash'), bodyHash: text(fields, 'bodyHash') };
  } catch {
    return undefined;
  }
}

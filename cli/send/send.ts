/**
 * Sends one event repeatedly, signing each delivery as its provider would.
 */

import { mapConcurrently } from '../../lambda/core/chunks.ts';
import type { Post } from '../../lambda/core/http.ts';
import type { Clock } from '../../lambda/core/ports.ts';
import { between, type DurationMs, epochMs, seconds, toEpochSeconds } from '../../lambda/core/time.ts';
import type { PreparedDelivery } from './prepare-delivery.ts';
import { type DeliveryResponse, parseResponse } from './response.ts';
import type { SignableSource } from './signable-source.ts';

export interface SendPlan {
  readonly url: string;
  readonly source: SignableSource;
  readonly secret: string;
  readonly delivery: PreparedDelivery;
  /** The user's headers, which replace those of the signature too. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly times: number;
  /** The maximum number of requests in flight. */
  readonly concurrency: number;
  /** Retries per delivery after an unexpected status. */
  readonly retry: number;
  /** Changes the last byte after signing, and expects 401. */
  readonly tamper: boolean;
}

export interface SendDeps {
  readonly post: Post;
  readonly clock: Clock;
  /** Called for each response, in order of arrival. */
  readonly onResponse: (response: DeliveryResponse) => void;
}

export interface SendResult {
  /** Deliveries whose final status was unexpected. */
  readonly unexpected: number;
  /** The connection error that stopped the sending early, if any. */
  readonly unreachable: string | undefined;
  /** The headers of the signature that the user's headers changed. */
  readonly replaced: readonly string[];
}

/**
 * Sends all deliveries. After a connection failure it starts no more and waits for those in flight.
 *
 * @throws UserError if the body lacks the structure that holds the signature, or if the secret cannot be decoded.
 */
export async function send(plan: SendPlan, { post, clock, onResponse }: SendDeps): Promise<SendResult> {
  const replaced = new Set<string>();
  let unexpected = 0;
  let unreachable: string | undefined;

  async function sendOnce(n: number): Promise<DeliveryResponse | undefined> {
    const startedAt = clock.now();
    // Providers round the signed timestamp down to whole seconds.
    const timestamp = toEpochSeconds(epochMs(startedAt - (startedAt % 1000)));
    const { id, headers } = plan.delivery;
    const unsigned = { id, timestamp, body: plan.delivery.body, url: plan.source.publicUrl };
    const signed = plan.source.signer.sign(plan.secret, unsigned);
    for (const [name, value] of Object.entries(signed.headers))
      if ((plan.headers?.[name] ?? value) !== value) replaced.add(name);
    const result = await post({
      url: signed.query === undefined ? plan.url : withQuery(plan.url, signed.query),
      headers: { ...headers, ...signed.headers, ...plan.headers },
      body: plan.tamper ? tampered(signed.body) : signed.body,
    });
    if (result.kind === 'unreachable') {
      unreachable ??= result.reason;
      return undefined;
    }
    return parseResponse(n, result, between(startedAt, clock.now()));
  }

  async function sendWithRetries(n: number): Promise<void> {
    for (let again = 0; ; again += 1) {
      const response = await sendOnce(n);
      if (response === undefined) return;
      onResponse(response);
      if (isExpected(response, plan.tamper)) return;
      if (again === plan.retry) {
        unexpected += 1;
        return;
      }
      await clock.sleep(response.retryAfter ?? backoff(again));
    }
  }

  const numbers = Array.from({ length: plan.times }, (_, index) => index + 1);
  await mapConcurrently(numbers, plan.concurrency, async (n) => {
    if (unreachable === undefined) await sendWithRetries(n);
  });
  return { unexpected, unreachable, replaced: [...replaced] };
}

const isExpected = ({ status }: DeliveryResponse, tamper: boolean): boolean =>
  tamper ? status === 401 : status >= 200 && status < 300;

/** The longest backoff, in seconds. It is short because the user is waiting. */
const MAX_BACKOFF = 30;

const backoff = (again: number): DurationMs => seconds(Math.min(2 ** again, MAX_BACKOFF));

function withQuery(url: string, query: string): string {
  const target = new URL(url);
  target.search = query;
  return target.href;
}

function tampered(body: Uint8Array): Uint8Array {
  const copy = Uint8Array.from(body);
  const last = copy.length - 1;
  copy[last] = (copy[last] ?? 0) ^ 1;
  return copy;
}

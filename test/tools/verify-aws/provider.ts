import { createHmac, randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { OUTCOME_HEADER } from '../../../lambda/contract.ts';
import { ensure } from './checklist.ts';
import type { Credit } from './project/webhooks.ts';
import type { Waits } from './waits.ts';

export interface TestEvent extends Credit {
  readonly id: string;
  /** In Unix seconds. The inbox row of an event without a time would never expire. */
  readonly created: number;
  /** Selects the handler. */
  readonly type: 'credit' | 'kill' | 'timeout' | 'hang' | 'park' | 'emit' | 'chain' | 'publish';
  /** The signature then covers the compressed bytes. */
  readonly isGzipped?: boolean;
}

export interface Reply {
  readonly status: number;
  /** Absent if the response is API Gateway's own. */
  readonly outcome: string | undefined;
}

/** Sends events in Stripe's format. */
export interface Provider {
  readonly secret: string;
  /** Sends one request. */
  post(url: string, event: TestEvent, secret?: string): Promise<Reply>;
  /** Retries until Oncehook accepts or rejects the event, and returns the outcome. */
  deliver(url: string, event: TestEvent, secret?: string): Promise<string>;
  /** The number of responses so far that had the outcome `duplicate`. */
  duplicates(): number;
}

/** A new account's Lambda quota can be 5 or 10. A throttled delivery is retried. */
export const MAX_REQUESTS = 5;

/** Longer than API Gateway's timeout of 30 seconds. */
const TIMEOUT_MS = 35_000;

export const newSecret = (): string => `whsec_${randomBytes(24).toString('hex')}`;

export const newEvent = (type: TestEvent['type'], account: string, amount = 100): TestEvent => ({
  id: `evt_${randomBytes(8).toString('hex')}`,
  created: Math.floor(Date.now() / 1000),
  type,
  account,
  amount,
});

export function createProvider(waits: Waits, signal: AbortSignal): Provider {
  const ownSecret = newSecret();
  const waiting: (() => void)[] = [];
  let free = MAX_REQUESTS;
  let duplicates = 0;

  async function post(url: string, event: TestEvent, secret = ownSecret): Promise<Reply> {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      const reply = await send(url, event, secret, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]));
      if (reply.outcome === 'duplicate') duplicates += 1;
      return reply;
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  }

  const deliver: Provider['deliver'] = (url, event, secret) =>
    waits.forEffect(async () => {
      const { status, outcome } = await post(url, event, secret);
      ensure(status !== 429 && status < 500, `A delivery got ${status}.`);
      // API Gateway responds with 404 until it has deployed a new route.
      ensure(outcome !== undefined, `A delivery got ${status} without reaching Oncehook.`);
      return outcome;
    });

  return { secret: ownSecret, post, deliver, duplicates: () => duplicates };
}

async function send(url: string, event: TestEvent, secret: string, signal: AbortSignal): Promise<Reply> {
  const { isGzipped = false, ...fields } = event;
  const json = JSON.stringify({ ...fields, livemode: false });
  const body = isGzipped ? gzipSync(json) : json;
  const time = Math.floor(Date.now() / 1000);
  const signature = createHmac('sha256', secret).update(`${time}.`).update(body).digest('hex');
  const headers = {
    'content-type': 'application/json',
    'stripe-signature': `t=${time},v1=${signature}`,
    ...(isGzipped && { 'content-encoding': 'gzip' }),
  };
  const response = await fetch(url, { method: 'POST', headers, body, signal });
  await response.arrayBuffer();
  return { status: response.status, outcome: response.headers.get(OUTCOME_HEADER) ?? undefined };
}

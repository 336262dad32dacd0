/**
 * Rate limits for fetching certificates and keys from providers. An unverified request can trigger a fetch, so known
 * documents have their own limit, and no single sender can use up the limit for unknown ones.
 */
import { isIPv6 } from 'node:net';
import type { DocumentRequest } from '../../core/document.ts';
import type { Clock } from '../../core/ports.ts';
import { type DurationMs, seconds } from '../../core/time.ts';
import { createTokenBucket, type TokenBucket } from '../token-bucket.ts';

/** A token bucket: `most` is the burst size, and one token is added after each `every`. */
interface Rate {
  readonly most: number;
  readonly every: DurationMs;
}

/**
 * The limit for documents that this instance has already fetched, and for subscription confirmations. Forged deliveries
 * rarely trigger these.
 */
export const KNOWN: Rate = { most: 5, every: seconds(5) };

/** The limit for all other documents of one provider. */
export const UNKNOWN: Rate = { most: 20, every: seconds(2) };

/** One sender's share of {@link UNKNOWN}. A provider needs only one fetch when it rotates a key. */
export const UNKNOWN_OF_SENDER: Rate = { most: 3, every: seconds(30) };

/** The most senders that are tracked. An evicted sender gets a fresh limit, but {@link UNKNOWN} still applies. */
const MAX_SENDERS = 1000;

/** Each method returns whether a request to the provider is allowed now, and counts it if so. */
export interface RateLimits {
  known(request: DocumentRequest): boolean;
  /** @param sender The IP address of the delivery that needs the document. */
  unknown(request: DocumentRequest, sender: string): boolean;
}

export function createRateLimits(clock: Pick<Clock, 'now'>): RateLimits {
  /** This map is bounded, because its keys come from the presets' host lists. */
  const providers = new Map<string, TokenBucket>();
  const senders = new Map<string, TokenBucket>();

  function spend(budgets: Map<string, TokenBucket>, name: string, { most, every }: Rate): boolean {
    const budget = budgets.getOrInsertComputed(name, () => createTokenBucket(most, every, clock));
    return budget.spend();
  }

  return {
    known: ({ hosts }) => spend(providers, `known ${hosts.join(' ')}`, KNOWN),
    unknown({ hosts }, sender) {
      const provider = hosts.join(' ');
      const [oldest] = senders.keys();
      if (senders.size > MAX_SENDERS && oldest !== undefined) senders.delete(oldest);
      return (
        spend(senders, `${provider} ${networkOf(sender)}`, UNKNOWN_OF_SENDER) && spend(providers, provider, UNKNOWN)
      );
    },
  };
}

/** Groups IPv6 addresses by /64 network, because one sender usually controls all of its addresses. */
function networkOf(address: string): string {
  if (!isIPv6(address)) return address;
  const [before = '', after] = address.split('::');
  const [first, last] = [before.split(':'), after?.split(':') ?? []];
  const zeros = after === undefined ? [] : Array<string>(8 - first.length - last.length).fill('0');
  return [...first, ...zeros, ...last].slice(0, 4).join(':');
}

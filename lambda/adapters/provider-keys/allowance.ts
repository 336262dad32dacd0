/**
 * How often providers are asked for documents. Until a delivery is proven, whoever sent it makes us ask; so what is known has
 * a budget of its own, and of the one for the rest a sender can spend a part and not all.
 */
import { isIPv6 } from 'node:net';
import type { DocumentRequest } from '../../core/document.ts';
import type { Clock } from '../../core/ports.ts';
import { type DurationMs, seconds } from '../../core/time.ts';
import { type Budget, createBudget } from '../budget.ts';

/** So many times at once, and once more after each so long. */
interface Rate {
  readonly most: number;
  readonly every: DurationMs;
}

/** For documents that this instance has had, and for calls: few deliveries that are not genuine lead to them. */
export const KNOWN: Rate = { most: 5, every: seconds(5) };

/** For all others of one provider. */
export const UNKNOWN: Rate = { most: 20, every: seconds(2) };

/** The part of it that one sender can spend. A provider needs one when it has a new key. */
export const UNKNOWN_OF_SENDER: Rate = { most: 3, every: seconds(30) };

/** Senders that are told apart at a time. One that was forgotten begins anew, which {@link UNKNOWN} still bounds. */
const MAX_SENDERS = 1000;

/** Whether a provider may be asked now; then it counts as asked. */
export interface Allowance {
  known(request: DocumentRequest): boolean;
  /** @param sender The address of who makes us ask. */
  unknown(request: DocumentRequest, sender: string): boolean;
}

export function createAllowance(clock: Pick<Clock, 'now'>): Allowance {
  /** Presets name the hosts, so there are as many as there are providers. */
  const providers = new Map<string, Budget>();
  const senders = new Map<string, Budget>();

  function spend(budgets: Map<string, Budget>, name: string, { most, every }: Rate): boolean {
    const budget = budgets.get(name) ?? createBudget(most, every, clock);
    budgets.set(name, budget);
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

/** Who has one address of IPv6 mostly has the 2^64 of its network. */
function networkOf(address: string): string {
  if (!isIPv6(address)) return address;
  const [before = '', after] = address.split('::');
  const [first, last] = [before.split(':'), after?.split(':') ?? []];
  const zeros = after === undefined ? [] : Array<string>(8 - first.length - last.length).fill('0');
  return [...first, ...zeros, ...last].slice(0, 4).join(':');
}

/**
 * The counters of the simulated provider, which sends deliveries concurrently and retries any that is not acknowledged.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { epochMs } from '../../../lambda/core/time.ts';
import type { Chance } from '../../support/chance.ts';
import type { PlannedEvent } from './plan.ts';
import { signEvent } from './sign-event.ts';

export interface Tally {
  /** Requests sent. */
  deliveries: number;
  /** Requests that were a redelivery. */
  retries: number;
  /** Deliveries that eventually got a 2xx response. */
  acknowledged: number;
  readonly acknowledgedEvents: Set<PlannedEvent>;
  /** Deliveries that got no 2xx response within `patienceMs`. */
  givenUp: number;
  /** Response counts by outcome. A failed connection counts as `no response`. */
  readonly outcomes: Map<string, number>;
}

export interface DeliverOptions {
  readonly apiUrl: string;
  readonly secrets: Readonly<Record<string, readonly string[]>>;
  readonly outside: string;
  readonly atOnce: number;
  /** How long each delivery is retried, in milliseconds. */
  readonly patienceMs: number;
  readonly chance: Chance;
  readonly signal: AbortSignal;
}

interface Sending extends DeliverOptions {
  readonly acquire: () => Promise<() => void>;
}

/** The longest wait between retries. A real provider's backoff of hours is scaled down for the run. */
const MAX_PAUSE_MS = 1500;
const RESPONSE_TIMEOUT_MS = 15_000;

export const createTally = (): Tally => ({
  deliveries: 0,
  retries: 0,
  acknowledged: 0,
  acknowledgedEvents: new Set(),
  givenUp: 0,
  outcomes: new Map(),
});

/** Sends all deliveries in order. Resolves when each one is acknowledged or abandoned. */
export async function deliver(deliveries: readonly PlannedEvent[], tally: Tally, given: DeliverOptions): Promise<void> {
  // Redeliveries share the limit with first deliveries.
  const options: Sending = { ...given, acquire: createSemaphore(given.atOnce) };
  const waiting = deliveries.entries();
  // A delivery that is waiting for its retry does not block the others.
  const resting = new Set<Promise<void>>();
  const sender = async (): Promise<void> => {
    for (const [n, event] of waiting) {
      if (options.signal.aborted) return;
      if (await sendOnce(event, tally, options)) continue;
      const rest = sendAgain(event, n, tally, options).finally(() => resting.delete(rest));
      resting.add(rest);
    }
  };
  await Promise.all(Array.from({ length: options.atOnce }, sender));
  while (resting.size > 0) await Promise.all(resting);
}

/** Creates a semaphore with `atOnce` permits. Acquiring a permit resolves with the function that releases it. */
function createSemaphore(atOnce: number): () => Promise<() => void> {
  let taken = 0;
  const waiting: (() => void)[] = [];
  return async () => {
    while (taken >= atOnce) await new Promise<void>((resolve) => waiting.push(resolve));
    taken += 1;
    return () => {
      taken -= 1;
      waiting.shift()?.();
    };
  };
}

async function sendAgain(event: PlannedEvent, n: number, tally: Tally, options: Sending): Promise<void> {
  const giveUpAt = Date.now() + options.patienceMs;
  for (let tries = 1; Date.now() < giveUpAt; tries += 1) {
    const pause = Math.min(MAX_PAUSE_MS, 150 * 2 ** tries) * (0.5 + options.chance.of('pause', n, tries) / 2);
    await sleep(pause, undefined, { signal: options.signal }).catch(() => undefined);
    if (options.signal.aborted) return;
    tally.retries += 1;
    if (await sendOnce(event, tally, options)) return;
  }
  tally.givenUp += 1;
}

/** Sends one request and returns whether it was acknowledged. */
async function sendOnce(event: PlannedEvent, tally: Tally, options: Sending): Promise<boolean> {
  const release = await options.acquire();
  tally.deliveries += 1;
  try {
    const secret = options.secrets[event.source]?.[0] ?? '';
    const response = await fetch(`${options.apiUrl}/webhooks/${event.source}`, {
      method: 'POST',
      ...signEvent(event, secret, options.outside, epochMs(Date.now())),
      signal: AbortSignal.any([options.signal, AbortSignal.timeout(RESPONSE_TIMEOUT_MS)]),
    });
    await response.arrayBuffer();
    count(tally, response.headers.get('x-oncehook-outcome') ?? `gateway ${response.status}`);
    if (response.ok) {
      tally.acknowledged += 1;
      tally.acknowledgedEvents.add(event);
    }
    return response.ok;
  } catch {
    count(tally, 'no response');
    return false;
  } finally {
    release();
  }
}

const count = (tally: Tally, outcome: string): void => {
  tally.outcomes.set(outcome, (tally.outcomes.get(outcome) ?? 0) + 1);
};

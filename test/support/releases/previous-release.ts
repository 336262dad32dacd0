/** The previous release's `forward` and `db.route`. Receivers and applications upgrade separately, so each must work with the other. */
import { request } from 'node:http';
import type * as Postgres from '../../../lambda/postgres.ts';
import { anEvent } from '../events.ts';
import { loadBundle } from './bundles.ts';

/**
 * The previous release's `oncehook/postgres`. Give its `ambient` a separate pool, not one that the current release has
 * wrapped.
 */
export const previousPostgres: typeof Postgres = loadBundle('postgres');

interface PreviousAttempt {
  readonly url: string;
  readonly secret: string;
  readonly event?: Parameters<typeof anEvent>[0];
  readonly generation?: number;
  readonly lock?: { readonly key: string; readonly epoch: number };
}

/** Posts one Stripe event as the previous release's worker does, and returns its verdict, such as `applied` or `failed`. */
export async function forwardAsPrevious({ url, secret, event, generation = 1, lock }: PreviousAttempt) {
  const previous = loadBundle('forward');
  const clock = { now: Date.now };
  const post = previous.createHttpPost({ isAllowed: (address: string) => address === '127.0.0.1', open: request });
  const settings = previous.readForwardOptions({ secret: 'app' });
  const clears = generation > 1 ? [{ wasFinished: true }] : [];
  const { verdict } = await previous.callRoute(
    { post, secret: async () => secret, wallClock: clock },
    {
      ...settings,
      url,
      provider: previous.stripe(),
      scheme: previous.chooseScheme(previous.stripe(), settings.signature),
    },
    {
      claim: {
        event: anEvent({ source: 'stripe', ...event }),
        generation,
        lock,
        notes: { clears },
      },
      invocation: { endsAt: Date.now() + 60_000, signal: new AbortController().signal },
      deps: { clock, chance: { random: () => 0.5 }, window: 14 * 86_400_000 },
      input: {},
      context: {},
      warnings: new Set(),
    },
  );
  return verdict;
}

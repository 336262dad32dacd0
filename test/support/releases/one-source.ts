/** One source, `shop`, on the previous release and the current one, for tests of which deliveries are one event. */
import { expect } from 'vitest';
import { type AnyPreset, type Handler, hours } from '../../../lambda/oncehook.ts';
import { addTo, CURRENT, type Runtime, type Sending, twoReleases } from './two-releases.ts';

export interface Sent extends Sending {
  readonly body: object | string;
}

export type Definition = (runtime: Runtime) => { readonly provider: AnyPreset; readonly [option: string]: unknown };

const SECRETS: Readonly<Record<string, string>> = { adyen: 'ab'.repeat(32), postmark: 'user:a-long-password' };
export const SECRET = `whsec_${Buffer.alloc(24, 7).toString('base64')}`;

/** Adds 1 to the balance that is named after the event's ID. */
export const count: Handler = async ({ id }, work) => work.write(addTo(id, 1));

/** @param define The source's options. Its handler is `count` unless it has `on`. */
export async function oneSource(define: Definition, options?: Parameters<typeof twoReleases>[1]) {
  const { name } = define(CURRENT).provider;
  const sourcesOf = (definition: Definition) => (runtime: Runtime) => {
    const publicUrl = name === 'hubspot' ? 'https://example.com/webhooks/shop' : undefined;
    // The options' types differ between the presets.
    return runtime.defineSources({ shop: { on: { '*': count }, publicUrl, ...definition(runtime) } as never });
  };
  /** The outcome of each event, and `warned` for one that was processed with a warning, which fires an alarm. */
  const outcomes: string[] = [];
  const stack = await twoReleases(
    {
      sources: sourcesOf(define),
      secret: SECRETS[name] ?? SECRET,
      telemetry: {
        eventEnded: (_event, outcome) => void outcomes.push('warnings' in outcome ? 'warned' : outcome.kind),
      },
    },
    options,
  );
  type Release = typeof stack.current;
  return {
    ...stack,
    outcomes,
    /** The current release with other options. */
    redefine: (changed: Definition): Release => stack.on(CURRENT, { sources: sourcesOf(changed) }),
    /** Delivers each in turn, expects it to be acknowledged, and runs the worker after it. */
    async send(release: Release, ...deliveries: readonly Sent[]): Promise<void> {
      for (const { body, ...sending } of deliveries) {
        stack.clock.advance(10);
        expect(await release.deliver('shop', body, sending)).toBe(200);
        await release.work();
      }
    },
    /** Lets every retry happen, and counts the commits and the parked events. */
    async result(release = stack.current): Promise<{ readonly applied: number; readonly parked: readonly string[] }> {
      await release.pass(hours(3));
      expect(stack.queued()).toEqual([]);
      const reasons = new Map(stack.parked().map(({ eventId, parked }) => [eventId, parked?.reason ?? '']));
      const applied = Object.values(await stack.balances()).reduce<number>((sum, each) => sum + Number(each), 0);
      return { applied, parked: [...reasons.values()] };
    },
  };
}

/** A result in which this many events were applied, and none was parked. */
export const applied = (count: number) => ({ applied: count, parked: [] });

/** A result in which one event was applied, and a second one with its ID was parked. */
export const SECOND_PARKED = { applied: 1, parked: ['ambiguous-id'] };

import type { Source } from '../../lambda/authoring/define-sources.ts';
import type { InboundEvent } from '../../lambda/core/event.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { identify } from '../../lambda/identity/identify.ts';

interface Prediction {
  readonly events: readonly InboundEvent[];
  /** Why the delivery, or one of its entries, is unusable. */
  readonly problem: string | undefined;
}

/** Reads a delivery as the receiver will. Does not call the source's `id` function. */
export function predictEvents(
  source: Source,
  { headers, body }: { readonly headers: Readonly<Record<string, string>>; readonly body: Uint8Array },
  now: EpochMs,
): Prediction {
  const identified = identify({ ...source, id: undefined }, { headers, body, receivedAt: now }, body);
  if (identified.kind !== 'identified') {
    return { events: [], problem: identified.kind === 'malformed' ? identified.reason : 'it has too many events' };
  }
  return {
    events: identified.items.flatMap((item) => (item.kind === 'event' ? [item.event] : [])),
    problem: identified.items.find((item) => item.kind === 'unusable')?.reason,
  };
}

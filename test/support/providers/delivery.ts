import { defineSources, type Source } from '../../../lambda/authoring/define-sources.ts';
import type { InboundEvent } from '../../../lambda/core/event.ts';
import { type Identified, identify } from '../../../lambda/identity/identify.ts';
import type { AnyPreset } from '../../../lambda/providers/engine/preset.ts';
import { T0 } from '../manual-clock.ts';

/** The parts of a delivery that determine its event IDs. */
export interface Delivery {
  readonly headers?: Readonly<Record<string, string>>;
  /** A string or bytes are sent unchanged. Any other value is sent as JSON. */
  readonly body: unknown;
  /** The signed text, if it is not the body. */
  readonly signedText?: string | undefined;
  /** API Gateway's ID of the request. A delivery that the worker reads from the queue has none. */
  readonly requestId?: string;
}

/** The public URL of the sources in these tests. */
export const PUBLIC_URL = 'https://hooks.example/in';

/** A source of this preset with a handler for `type`. */
export function sourceOf(provider: AnyPreset, type = 'x'): Source {
  const { scheme } = provider;
  const signsUrl =
    scheme.kind === 'code' ? scheme.signsUrl === true : scheme.kind !== 'token' && scheme.signed.includes('url');
  const definition = { provider, on: { [type]: async () => {} }, ...(signsUrl ? { publicUrl: PUBLIC_URL } : {}) };
  const source = defineSources({ s: definition }).get('s');
  if (source === undefined) throw new Error('no source');
  return source;
}

/** Runs the receiver's `identify` step on a delivery, as if it had been verified. */
export function identified(
  source: Source,
  { headers = {}, body, signedText, requestId }: Delivery,
  receivedAt = T0,
): Identified {
  const isSent = typeof body === 'string' || body instanceof Uint8Array;
  const bytes = Buffer.from(isSent ? body : JSON.stringify(body));
  return identify(source, { headers, body: bytes, receivedAt, ...(requestId && { requestId }) }, bytes, { signedText });
}

/** Returns the usable events that `identify` finds in a delivery. */
export function eventsIn(source: Source, delivery: Delivery, receivedAt = T0): readonly InboundEvent[] {
  const result = identified(source, delivery, receivedAt);
  return result.kind === 'identified'
    ? result.items.flatMap((item) => (item.kind === 'event' ? [item.event] : []))
    : [];
}

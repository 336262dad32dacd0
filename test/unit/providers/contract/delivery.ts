import { defineSources, type Source } from '../../../../lambda/authoring/define-sources.ts';
import type { InboundEvent } from '../../../../lambda/core/event.ts';
import type { AnyPreset } from '../../../../lambda/providers/engine/preset.ts';
import { type Identified, identify } from '../../../../lambda/receive/identify.ts';
import { T0 } from '../../../support/manual-clock.ts';

/** What of a delivery names its events. */
export interface Delivery {
  readonly headers?: Readonly<Record<string, string>>;
  /** JSON; a text is sent as it is, as bytes are. */
  readonly body: unknown;
  /** What was signed, where that is not the body. */
  readonly signedText?: string | undefined;
}

/** What the sources of these tests are called from outside. */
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

/** What the receiver finds in a delivery that it has verified. */
export function identified(source: Source, { headers = {}, body, signedText }: Delivery, receivedAt = T0): Identified {
  const isSent = typeof body === 'string' || body instanceof Uint8Array;
  const bytes = Buffer.from(isSent ? body : JSON.stringify(body));
  return identify(source, { headers, body: bytes, receivedAt }, bytes, { signedText });
}

/** The events among that. */
export function eventsIn(source: Source, delivery: Delivery, receivedAt = T0): readonly InboundEvent[] {
  const result = identified(source, delivery, receivedAt);
  return result.kind === 'identified'
    ? result.items.flatMap((item) => (item.kind === 'event' ? [item.event] : []))
    : [];
}

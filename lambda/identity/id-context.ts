import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';

/** The parts of a delivery that IDs depend on. */
export interface IdContext extends Pick<InboundEvent, 'headers' | 'receivedAt'> {
  readonly source: Source;
  /** All request headers, including those that handlers do not see. */
  readonly allHeaders: InboundEvent['headers'];
  /** The whole parsed body. */
  readonly value: unknown;
  /** SHA-256 of the signed body, of the signed text, and of the signed text of the original request. Usually all equal. */
  readonly hashes: { readonly body: string; readonly signed: string; readonly original: string };
  /** Distinguishes equal deliveries: the time of receipt, and a hash of the request's ID. */
  readonly receipt: string;
  /** Set if a queued delivery is identified again. Every ID that it may have had is then computed. */
  readonly isUpgrade: boolean;
  /** The number of entries seen so far with each content hash. Present only if the preset numbers identical entries. */
  readonly occurrences: Map<string, number> | undefined;
}

export type Entry = Pick<InboundEvent, 'body' | 'types' | 'itemIndex' | 'occurredAt'>;

export type Ids = Pick<InboundEvent, 'eventId' | 'idRule' | 'earlierIds'>;

/**
 * An envelope is an event in the form of a message in the events queue or its dead-letter queue.
 *
 * It carries the verified, identified event and the delivery's unchanged raw bytes, so the worker does not verify or
 * identify it again. The format is versioned, because a message can outlive a deployment by up to 14 days. Every
 * version that was ever sent must stay readable.
 */
import type { InboundEvent } from '../event.ts';
import { inboxKey } from '../inbox/inbox-key.ts';
import type { FailureSummary, ParkReason } from '../outcome.ts';
import { type EpochMs, plus } from '../time.ts';
import { slotWaitOf, type WaitState } from './wait-state.ts';

/** The S3 location of a body that is not inline in the message. */
export interface StoredBody {
  readonly bucket: string;
  readonly key: string;
}

export type EnvelopeBody =
  | { readonly kind: 'inline'; readonly bytes: Uint8Array }
  | ({ readonly kind: 'stored' } & StoredBody);

export const isStored = (body: EnvelopeBody): body is Extract<EnvelopeBody, { readonly kind: 'stored' }> =>
  body.kind === 'stored';

/** A queued event: its metadata, the delivery's raw bytes, and any retry or parking state added since. */
export interface Envelope
  extends WaitState,
    Omit<InboundEvent, 'key' | 'body' | 'rawBody' | 'packedBody' | 'bodyHash'> {
  readonly body: EnvelopeBody;
  /** Set if the body is a {@link InboundEvent.packedBody}: the byte offset of the decoded payload. */
  readonly decodedOffset?: number | undefined;
  /** The worker does not process the event before this time. It allows longer waits than an SQS delay. */
  readonly notBefore?: EpochMs | undefined;
  /** When the event was first postponed, for example by `RetryLater`. */
  readonly postponedSince?: EpochMs | undefined;
  /** An operator forced the redrive, so the event is processed regardless of its age. */
  readonly force?: boolean | undefined;
  /** Why the event was parked. Present on a dead letter and on a redriven message. */
  readonly parked?: { readonly reason: ParkReason; readonly lastError: FailureSummary | undefined } | undefined;
}

export const toEnvelope = ({
  key: _key,
  body: _body,
  bodyHash: _hash,
  rawBody,
  packedBody,
  ...event
}: InboundEvent): Envelope => ({
  ...event,
  body: { kind: 'inline', bytes: packedBody ?? rawBody },
  ...(packedBody !== undefined && { decodedOffset: rawBody.length }),
});

/** The parts of an envelope's body. */
export interface UnpackedBody extends Pick<InboundEvent, 'rawBody' | 'packedBody'> {
  /** The payload that the verifier decoded, as JSON. */
  readonly decoded?: Uint8Array | undefined;
}

/** Separates the bytes that were received from the decoded payload, if there is one. */
export const unpackBody = ({ decodedOffset }: Envelope, bytes: Uint8Array): UnpackedBody =>
  decodedOffset === undefined
    ? { rawBody: bytes }
    : { rawBody: bytes.subarray(0, decodedOffset), decoded: bytes.subarray(decodedOffset), packedBody: bytes };

/** Returns the envelope as it was first received, without retry or parking state. */
export const asReceived = ({
  notBefore: _notBefore,
  postponedSince: _postponedSince,
  force: _force,
  parked: _parked,
  lineage: _lineage,
  hop: _hop,
  early: _early,
  slot: _slot,
  tenant: _tenant,
  ...envelope
}: Envelope): Envelope => envelope;

/** Ends a wait for a slot at `now`. The wait does not count toward the time limit of postponements. */
export function afterSlotWait(envelope: Envelope, now: EpochMs): Envelope {
  const { slot, lineage, postponedSince } = envelope;
  if (slot === undefined) return envelope;
  return {
    ...envelope,
    slot: undefined,
    lineage: lineage && { ...lineage, slotWait: slotWaitOf(envelope, now) },
    postponedSince: postponedSince === undefined ? undefined : plus(postponedSince, slotWaitOf({ slot }, now)),
  };
}

/** Rebuilds the event from its envelope. @param body The event's entry in the parsed delivery. */
export const fromEnvelope = (
  envelope: Envelope,
  { rawBody, packedBody, bodyHash }: Pick<InboundEvent, 'rawBody' | 'packedBody' | 'bodyHash'>,
  body: unknown,
): InboundEvent => ({
  ...asReceived(envelope),
  key: inboxKey(envelope.source, envelope.eventId),
  body,
  rawBody,
  ...(packedBody !== undefined && { packedBody }),
  bodyHash,
});

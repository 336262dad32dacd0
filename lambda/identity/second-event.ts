/** Separates two events that have one ID. `identity/shared-id.ts` describes the protocol. */

import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { inboxEventId, inboxKey, isBodyEventId, secondIdOf } from '../core/inbox/inbox-key.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { idAt } from '../providers/engine/event-id.ts';
import { fingerprintAt } from '../providers/engine/fingerprint.ts';
import { ID_RULE } from './id-rule.ts';

/**
 * Adds what the inbox needs to recognize a later delivery of the event. For a queued event it is computed again, because a
 * message cannot keep it through code that does not know it.
 */
export function withTraits(source: Source, event: InboundEvent): InboundEvent {
  const isUndated = event.occurredAt === undefined && source.provider.limitsResends !== true;
  return withFingerprint(source, isUndated ? { ...event, isUndated } : event);
}

/** An event gets no fingerprint if its ID is a hash or the source's own choice. */
function withFingerprint({ provider, id }: Source, event: InboundEvent): InboundEvent {
  const { eventId, headers, body } = event;
  if (isBodyEventId(eventId)) return event;
  if (id !== undefined && inboxEventId(idAt(provider, headers, body) ?? '') !== eventId) return event;
  const fingerprint = fingerprintAt(provider, event);
  return fingerprint === undefined ? event : { ...event, fingerprint };
}

/** The event to queue in place of one whose ID another event holds, if that was the outcome. */
export function secondEvent(event: InboundEvent, outcome: EventOutcome): InboundEvent | undefined {
  const { source, fingerprint } = event;
  if (outcome.kind !== 'claim-lost' || outcome.idTaken === undefined || fingerprint === undefined) return undefined;
  const eventId = secondIdOf(event.eventId, fingerprint);
  return {
    ...event,
    eventId,
    key: inboxKey(source, eventId),
    idRule: ID_RULE,
    sharedId: outcome.idTaken.isProven ? undefined : event.eventId,
  };
}

/**
 * Gives an event without a handler its second ID, if another event holds the first; see `identity/shared-id.ts`.
 *
 * Such an event is parked without a claim. Under the first ID, a discard of its dead letter would stop the other event.
 */
import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import type { Source } from '../authoring/source.ts';
import { OncehookError } from '../core/errors.ts';
import type { Holder, InboundEvent } from '../core/event.ts';
import { type DedupWindow, expiryOf, keepsRow } from '../core/inbox/dedup-window.ts';
import type { Clock } from '../core/ports.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import type { OpenEnvelope } from './open-envelope.ts';
import { ruleFor } from './rule-for.ts';
import { secondEvent } from './second-event.ts';
import { checkHolder } from './shared-id.ts';

interface SecondIdDeps {
  readonly inbox: Pick<InboxStore, 'read' | 'markShared'>;
  readonly window: DedupWindow;
  readonly clock: Pick<Clock, 'now'>;
  /** Removes the event from the history record under its first ID. Never rejects. Absent when history is off. */
  readonly onIdTaken: ((source: Source, event: InboundEvent, holder: Holder) => Promise<void>) | undefined;
}

/** Adds the move to the re-identification that each queued event goes through. */
export function withSecondIds(deps: SecondIdDeps, open: OpenEnvelope): OpenEnvelope {
  const { inbox, clock } = deps;

  async function upgrade<E extends Envelope>(source: Source, queued: E): Promise<E> {
    const envelope = await open.upgrade(source, queued);
    if (source.provider.fingerprint === undefined || ruleFor(source, envelope) !== undefined) return envelope;
    const opened = await open(source, envelope);
    // A placeholder is dropped if its content has the row.
    if (opened.kind !== 'event' || opened.event.fingerprint?.isPlaceholder === true) return envelope;
    const { event } = opened;
    const row = await inbox.read(event.key);
    const idTaken = row && checkHolder(event, row, clock.now());
    const second = secondEvent(event, { kind: 'claim-lost', ...(idTaken && { idTaken }) });
    if (row === undefined || idTaken === undefined || second === undefined) return envelope;

    const marked = await inbox.markShared(row, keepsRow(event) ? undefined : expiryOf(clock.now(), deps.window));
    if (marked.kind !== 'written')
      throw new OncehookError('STORE_CONFLICT', 'the row of the shared ID has changed', { retryable: true });
    await deps.onIdTaken?.(source, event, idTaken.holder);
    const { eventId, idRule, sharedId } = second;
    return { ...envelope, eventId, idRule, sharedId };
  }

  return Object.assign((source: Source, envelope: Envelope) => open(source, envelope), { ...open, upgrade });
}

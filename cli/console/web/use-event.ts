import { useEffect } from 'preact/hooks';
import type {
  EventDetails,
  ParkedMessage,
  ParkedMessages,
  ParkedOfEvent,
  ParkedRow,
  Session,
} from '../../base/views.ts';
import { withParkedWebhooks } from '../../records/parked-webhooks.ts';
import { type Query, withQuery } from './request.ts';
import { type Resource, useResource } from './use-resource.ts';

/** Each refresh reads the dead letters, and AWS bills for it. */
export const parkedRefreshMs = ({ isLocal, refreshMs }: Session): number => (isLocal ? refreshMs : 30_000);

interface LoadedEvent extends Resource<EventDetails> {
  /** Set if it is parked. Without `parking`, it has no dead letter. */
  readonly parked: ParkedRow | undefined;
  /** The dead letters of its messages and outbound webhooks, once they have been read. */
  readonly parkedMessages: readonly ParkedMessage[] | undefined;
  /** Why the dead letters could not be read. */
  readonly parkedError: string | undefined;
}

/**
 * Loads an event, and separately its dead letters, whose search can wait for the keeper. They decide what is
 * parked, because the tables do not know that SQS has moved a message, or that a discarded event was resent.
 */
export function useEvent(session: Session, key: Query): LoadedEvent {
  const resource = useResource<EventDetails>(withQuery('api/event', key), session.refreshMs);
  const { data } = resource;
  const statuses = [data, ...(data?.messages ?? [])].map((each) => each?.status);
  const isEnded = statuses.every((status) => status === 'processed' || status === 'consumed');
  const letters = useResource<ParkedOfEvent>(
    (data ?? resource.error) === undefined ? undefined : withQuery('api/parked-of-event', key),
    isEnded ? undefined : parkedRefreshMs(session),
  );
  useEffect(letters.reload, [statuses.join(), data?.timeline.length]);
  // This is not refreshed, because it reads every parked webhook.
  const webhooks = useResource<ParkedMessages>(
    session.hasDeliveries && data?.messages !== undefined ? 'api/parked-messages?queue=deliveries' : undefined,
  );
  const event = data && withDeadLetters(data, letters.data, webhooks.data);
  return {
    ...resource,
    ...(event && { data: event }),
    parked: letters.data && (letters.data.event ?? (data?.status === 'parked' ? data : undefined)),
    parkedMessages: letters.data && [...letters.data.messages, ...(webhooks.data?.messages ?? [])],
    parkedError: letters.error ?? webhooks.error,
    reload() {
      for (const each of [resource, letters, webhooks]) each.reload();
    },
  };
}

function withDeadLetters(
  event: EventDetails,
  letters: ParkedOfEvent | undefined,
  webhooks: ParkedMessages | undefined,
): EventDetails {
  const ids = new Set(letters?.messages.map(({ messageId }) => messageId));
  const messages = event.messages?.map((each) =>
    ids.has(each.id) && each.status !== 'consumed' ? { ...each, status: 'parked' } : each,
  );
  // A second payload can be parked beside an event that is finished.
  const isParked = letters?.event !== undefined && !['processed', 'superseded'].includes(event.status);
  return {
    ...event,
    ...(isParked && { status: 'parked', nextAttemptAt: undefined }),
    messages: messages && webhooks ? withParkedWebhooks(messages, webhooks) : messages,
  };
}

import { readMessage } from '../../lambda/consume/read-message.ts';
import { isOncehookError } from '../../lambda/core/errors.ts';
import { inboxKey, sha256Hex } from '../../lambda/core/inbox/inbox-key.ts';
import { sharedIdOf } from '../../lambda/core/inbox/shared-id.ts';
import type { MessageName } from '../../lambda/core/outbox/outbox-row.ts';
import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import { decodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import type { QueueMessage } from '../../lambda/core/queue/queue-message.ts';
import { correctedToken } from '../../lambda/core/repair.ts';
import type { EpochMs } from '../../lambda/core/time.ts';

/** Identifies a DLQ by its source queue. */
export type DlqName = 'events' | 'outbox' | 'deliveries';

/** A decoded DLQ message. */
export type DeadLetter = {
  readonly message: QueueMessage;
  /**
   * Identifies the event or outbox message, and is shared by its spares. For an unreadable message, it is the SQS
   * message ID.
   */
  readonly identity: string;
  /** An event's types, or the topic of an outbox message. */
  readonly types: readonly string[];
  /** Why automatic attempts ended. It is `receives` if SQS dead-lettered the message, which then carries no reason. */
  readonly reason: string;
} & (
  | { readonly kind: 'event'; readonly envelope: Envelope }
  | {
      readonly kind: 'outbox';
      readonly name: MessageName;
      /** The key of the consumer's inbox row. */
      readonly rowKey: string;
      /** When its event was committed. */
      readonly createdAt: EpochMs | undefined;
      /** The target of a delivery; absent in the outbox DLQ. */
      readonly target: string | undefined;
    }
  /** `problem` never quotes the message's content. */
  | { readonly kind: 'unreadable'; readonly problem: string }
);

/** Whether the message stands for a held one. Its ID ends with the key of its inbox row. */
export const isHeld = ({ messageId }: QueueMessage): boolean => messageId.startsWith('held:');

/** The same for a parked message whose dead letter SQS has deleted. */
export const isGone = ({ messageId }: QueueMessage): boolean => messageId.startsWith('gone:');

/** Whether the message was built from an inbox row instead of being received from SQS. It then has no payload. */
export const isFromInbox = (message: QueueMessage): boolean => isHeld(message) || isGone(message);

export const readDeadLetter = (dlq: DlqName, message: QueueMessage): DeadLetter =>
  dlq === 'events' ? readEvent(message) : readOutboxMessage(message);

function readEvent(message: QueueMessage): DeadLetter {
  try {
    const envelope = decodeEnvelope(message.body);
    const { source, eventId, types, wait } = envelope;
    const identity = inboxKey(source, eventId);
    return { kind: 'event', message, identity, types, reason: wait.parked?.reason ?? 'receives', envelope };
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    return unreadable(message, error.message);
  }
}

function readOutboxMessage(message: QueueMessage): DeadLetter {
  const read = readMessage(message);
  if (read.kind === 'unreadable') return unreadable(message, read.reason);
  const { name, event } = read;
  const { target, reason = 'receives' } = message.attributes;
  const identity = target === undefined ? name.id : `${name.id} → ${target}`;
  return {
    kind: 'outbox',
    message,
    identity,
    types: [name.topic],
    reason,
    name,
    // A row has only the hash of a long ID, which must not be hashed again.
    rowKey: isFromInbox(message) ? message.messageId.replace(/^\w+:/, '') : event.key,
    createdAt: event.occurredAt,
    target,
  };
}

const unreadable = (message: QueueMessage, problem: string): DeadLetter => ({
  kind: 'unreadable',
  message,
  identity: message.messageId,
  types: [],
  reason: 'unreadable',
  problem,
});

/** The keys of the inbox rows that may belong to a dead letter. */
export function rowKeysOf(deadLetter: DeadLetter): readonly string[] {
  if (deadLetter.kind === 'event') {
    const { source, earlierIds = [] } = deadLetter.envelope;
    // The row under a shared ID is the first event's.
    const ownIds = earlierIds.filter(({ eventId }) => eventId !== sharedIdOf(deadLetter.envelope));
    return [deadLetter.identity, ...ownIds.map(({ eventId }) => inboxKey(source, eventId))];
  }
  return deadLetter.kind === 'outbox' && deadLetter.target === undefined ? [deadLetter.rowKey] : [];
}

/** Equal for the dead letters of one event or message that have the same payload. */
export function payloadHashOf(deadLetter: DeadLetter): string {
  // Two messages of one repair can correct different applications of its event.
  const content =
    deadLetter.kind === 'event'
      ? [deadLetter.envelope.body, correctedToken(deadLetter.envelope)]
      : deadLetter.message.body;
  return sha256Hex(JSON.stringify([deadLetter.identity, content]));
}

import type { EventMessage, ParkedMessages } from '../base/views.ts';

/**
 * Marks the messages that have a parked outbound webhook, which only the deliveries dead-letter queue shows. The
 * console's browser app also uses this function.
 */
export const withParkedWebhooks = (
  messages: readonly EventMessage[],
  { messages: parked, isTruncated }: ParkedMessages,
): readonly EventMessage[] =>
  messages.map((message) => {
    const targets = parked.filter(({ messageId }) => messageId === message.id).map(({ target }) => target);
    const note = `Its delivery to ${targets.join(', ')} failed. A target may still have acted on it.`;
    if (targets.length > 0) return { ...message, status: 'parked', note };
    const hasUnread = isTruncated || parked.some(({ parkReason }) => parkReason === 'unreadable');
    return hasUnread && message.status === 'dispatched'
      ? { ...message, note: 'It may be among the parked outbound webhooks, which could not all be read.' }
      : message;
  });

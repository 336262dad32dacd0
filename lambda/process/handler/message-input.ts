import { encodePayload } from '../../core/encoding/json-payload.ts';
import { largestRowBytes, MAX_ROW_BYTES, type OutboxMessage } from '../../core/outbox/outbox-row.ts';
import { invalidWork } from './writes.ts';

/** Longest topic and group, in characters: both become SQS message attributes. */
const MAX_LABEL_CHARACTERS = 256;

/** Converts the arguments of `work.emit`. @throws OncehookError `INVALID_WORK` if they cannot be stored or sent. */
export function toMessage(id: string, topic: string, payload: unknown, group: string | undefined): OutboxMessage {
  if (!isLabel(topic))
    throw invalidWork(`work.emit: the topic must be a string of 1 to ${MAX_LABEL_CHARACTERS} characters`);
  if (group !== undefined && !isLabel(group)) {
    throw invalidWork(`work.emit: the group must be a string of 1 to ${MAX_LABEL_CHARACTERS} characters`);
  }
  const message = { id, topic, payload: encodePayload(payload, `work.emit ${topic}: payload`), group };
  const bytes = largestRowBytes(message);
  if (bytes > MAX_ROW_BYTES) {
    throw invalidWork(`work.emit ${topic}: the message's row would take ${bytes} bytes; at most ${MAX_ROW_BYTES} fit`);
  }
  return message;
}

const isLabel = (text: unknown): boolean =>
  typeof text === 'string' && text.isWellFormed() && text.trim() !== '' && text.length <= MAX_LABEL_CHARACTERS;

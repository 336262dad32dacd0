/**
 * A second copy of a parked outbox message gets the reason `permanent`, whatever parked the first. A discard stops every
 * copy, so a discard by that reason could lose a message that only met an outage.
 */
import { UserError } from '../../lambda/core/user-error.ts';
import { printable } from '../base/printable.ts';
import { MAX_MESSAGES } from './message-limit.ts';
import { type DeadLetter, payloadHashOf, readDeadLetter } from './read-dead-letter.ts';
import type { DlqScan } from './scan-messages.ts';
import type { DlqChoice } from './select-messages.ts';

/** Equal for the copies of one message. A replay's copy has a later creation time. */
const copyKeyOf = (deadLetter: DeadLetter): string =>
  `${payloadHashOf(deadLetter)} ${deadLetter.kind === 'outbox' ? deadLetter.createdAt : ''}`;

/**
 * Returns a scan that notes the other reasons, and a function that throws a UserError if a chosen dead letter has a copy
 * with such a reason.
 */
export function watchSecondCopies(
  scan: DlqScan,
  { queue, because, id }: DlqChoice,
): readonly [scan: DlqScan, requireNoSecondCopy: (chosen: readonly DeadLetter[]) => Promise<void>] {
  if (queue !== 'outbox' || because !== 'permanent' || id !== undefined) return [scan, async () => {}];
  const otherReasons = new Map<string, string>();
  let count = 0;
  let hasEnded = false;

  const next: DlqScan['next'] = async () => {
    const messages = await scan.next();
    count += messages.length;
    hasEnded = messages.length === 0 || count >= MAX_MESSAGES;
    for (const each of messages.map((message) => readDeadLetter(queue, message)))
      if (each.reason !== because) otherReasons.set(copyKeyOf(each), each.reason);
    return messages;
  };

  async function requireNoSecondCopy(chosen: readonly DeadLetter[]): Promise<void> {
    // `--max` can end the selection early, and only a FIFO queue is sure to return the first dead letter first.
    const isUnordered = chosen.some(({ message }) => message.groupId === undefined);
    while (isUnordered && !hasEnded) await next();
    for (const each of chosen) {
      const reason = otherReasons.get(copyKeyOf(each));
      if (reason === undefined) continue;
      throw new UserError(
        `${printable(`${each.identity} is also parked as ${reason}`)}, so its dead letter with the reason permanent may be only a second copy. ` +
          'A discard stops every copy. First redrive that message, or discard it with --id. Nothing was deleted.',
      );
    }
  }
  return [{ ...scan, next }, requireNoSecondCopy];
}

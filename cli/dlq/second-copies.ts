/**
 * A second copy of a parked outbox message gets the reason `permanent`, whatever parked the first. A discard stops every
 * copy, so a discard by that reason could lose a message that only met an outage.
 */
import { UserError } from '../../lambda/core/user-error.ts';
import { isAccessDenied } from '../aws/explain-error.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import { printable } from '../base/printable.ts';
import { MAX_MESSAGES } from './message-limit.ts';
import { type DeadLetter, payloadHashOf, readDeadLetter, rowKeysOf } from './read-dead-letter.ts';
import type { DlqScan } from './scan-messages.ts';
import type { DlqChoice } from './select-messages.ts';
import { hasOtherRedrive, hasWaitingRedrive } from './waiting-replay.ts';

const selectsSecondCopies = ({ queue, because, id }: DlqChoice): boolean =>
  queue === 'outbox' && because === 'permanent' && id === undefined;

/** Equal for the copies of one message. A replay's copy has a later creation time. */
const copyKeyOf = (deadLetter: DeadLetter): string =>
  `${payloadHashOf(deadLetter)} ${deadLetter.kind === 'outbox' ? deadLetter.createdAt : ''}`;

/**
 * Returns a scan that notes the other reasons, and a function that throws a UserError if a chosen dead letter has a copy
 * with such a reason.
 */
export function watchSecondCopies(
  scan: DlqScan,
  choice: DlqChoice,
): readonly [scan: DlqScan, requireNoSecondCopy: (chosen: readonly DeadLetter[]) => Promise<void>] {
  if (!selectsSecondCopies(choice)) return [scan, async () => {}];
  const { queue, because } = choice;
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

/**
 * A redrive by the first dead letter's reason removes that dead letter, and does not note the second copy as a spare.
 * This check is skipped for a policy that does not cover the inbox, whose discard only deletes dead letters.
 *
 * @throws UserError if the discard of a chosen dead letter would stop such a redrive.
 */
export async function requireNoRedrivenCopy(
  inbox: Pick<OperatorInbox, 'readMany'>,
  choice: DlqChoice,
  chosen: readonly DeadLetter[],
): Promise<void> {
  if (!selectsSecondCopies(choice)) return;
  const rows = await inbox.readMany([...new Set(chosen.flatMap(rowKeysOf))]).catch((error: unknown) => {
    if (!isAccessDenied(error)) throw error;
  });
  for (const each of chosen) {
    const listed = each.kind === 'outbox' ? rows?.get(each.rowKey) : undefined;
    if (listed?.kind !== 'row') continue;
    const { row } = listed.record;
    if (!hasWaitingRedrive(row) || hasOtherRedrive(each, row)) continue;
    throw new UserError(
      `${printable(each.identity)} has a redrive that has not finished, and a discard would stop it. ` +
        'Run the command again when that redrive has finished, or add --stop-replays to stop it. Nothing was deleted.',
    );
  }
}

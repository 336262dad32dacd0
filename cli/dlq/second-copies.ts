/**
 * A second copy of a parked outbox message gets the reason `permanent`, whatever parked the first. A discard stops every
 * copy, so a discard by that reason could lose a message that only met an outage. So could the discard of a `permanent`
 * message that a replay has since corrected.
 */
import { eventOfMessage } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRow } from '../../lambda/core/inbox/inbox-row.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isAccessDenied } from '../aws/explain-error.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import { printable } from '../base/printable.ts';
import { MAX_MESSAGES } from './message-limit.ts';
import { type DeadLetter, readDeadLetter, rowKeysOf } from './read-dead-letter.ts';
import type { DlqScan } from './scan-messages.ts';
import type { DlqChoice } from './select-messages.ts';
import { hasOtherRedrive, hasWaitingRedrive, hasWaitingReplayCopy } from './waiting-replay.ts';

const selectsSecondCopies = ({ queue, because, id }: DlqChoice): boolean =>
  queue === 'outbox' && because === 'permanent' && id === undefined;

/** Equal for the copies of one message, and later for a replay's copy. */
const createdAtOf = (deadLetter: DeadLetter): number =>
  deadLetter.kind === 'outbox' ? (deadLetter.createdAt ?? 0) : 0;

/**
 * Returns a scan that notes the other reasons, and a function that throws a UserError if a chosen dead letter has a copy
 * with such a reason that is not older.
 */
export function watchSecondCopies(
  scan: DlqScan,
  choice: DlqChoice,
): readonly [scan: DlqScan, requireNoSecondCopy: (chosen: readonly DeadLetter[]) => Promise<void>] {
  if (!selectsSecondCopies(choice)) return [scan, async () => {}];
  const { queue, because } = choice;
  const otherReasons = new Map<string, { readonly reason: string; readonly createdAt: number }>();
  let count = 0;
  let hasEnded = false;

  const next: DlqScan['next'] = async () => {
    const messages = await scan.next();
    count += messages.length;
    hasEnded = messages.length === 0 || count >= MAX_MESSAGES;
    for (const each of messages.map((message) => readDeadLetter(queue, message))) {
      const createdAt = createdAtOf(each);
      if (each.reason !== because && createdAt >= (otherReasons.get(each.identity)?.createdAt ?? 0))
        otherReasons.set(each.identity, { reason: each.reason, createdAt });
    }
    return messages;
  };

  async function requireNoSecondCopy(chosen: readonly DeadLetter[]): Promise<void> {
    // `--max` can end the selection early, and only a FIFO queue is sure to return the first dead letter first.
    const isUnordered = chosen.some(({ message }) => message.groupId === undefined);
    while (isUnordered && !hasEnded) await next();
    for (const each of chosen) {
      const other = otherReasons.get(each.identity);
      if (other === undefined || other.createdAt < createdAtOf(each)) continue;
      throw new UserError(
        `${printable(`${each.identity} is also parked as ${other.reason}`)}, and a discard stops every copy. ` +
          'First redrive that message, or discard it with --id. Nothing was deleted.',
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
  const messages = chosen.filter((each) => each.kind === 'outbox');
  const keys = messages.flatMap((each) => [...rowKeysOf(each), eventOfMessage(each.name.id)]);
  const rows = await inbox.readMany([...new Set(keys)].filter((key) => key !== '')).catch((error: unknown) => {
    if (!isAccessDenied(error)) throw error;
  });
  const rowOf = (key: string): InboxRow | undefined => {
    const listed = rows?.get(key);
    return listed?.kind === 'row' ? listed.record.row : undefined;
  };
  for (const each of messages) {
    const row = rowOf(each.rowKey);
    if (row === undefined || !hasWaitingRedrive(row)) continue;
    // The discard spares these copies.
    if (hasOtherRedrive(each, row) || hasWaitingReplayCopy(each, row, rowOf(eventOfMessage(each.name.id)))) continue;
    throw new UserError(
      `${printable(each.identity)} has a redrive that has not finished, and a discard would stop it. ` +
        'Run the command again when that redrive has finished. If you want to stop it, or if the redrive command failed, ' +
        'discard the message with --id. Nothing was deleted.',
    );
  }
}

/**
 * An outbox redrive makes stuck messages due again, and the next sweep sends them. The CLI sends nothing itself, so it
 * never competes with the sweep. A row is updated only if it has not changed since it was read.
 */

import type { OutboxRow } from '../../lambda/core/outbox/outbox-row.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OperatorOutbox } from '../aws/operator-outbox.ts';
import { pastedIdAdvice } from '../base/pasted-text.ts';
import { inTurn } from '../toolkit/bulk.ts';

/** The outcome of redriving one stuck row. */
export interface RedrivenRow {
  readonly id: string;
  readonly ending: 'due' | 'changed' | 'unreadable';
}

export const idOf = (row: OutboxRow): string => (row.kind === 'pending' ? row.message.id : row.id);

/** Reschedules one message. @throws UserError when it is absent or not stuck. */
export async function redriveOne(outbox: OperatorOutbox, id: string): Promise<RedrivenRow> {
  const row = await outbox.read(id);
  if (row === undefined)
    throw new UserError(
      `Message not found in the outbox. ${pastedIdAdvice(id) ?? 'It has been sent, or the ID is wrong.'}`,
    );
  if (row.kind === 'pending' && row.message.state !== 'stuck') {
    throw new UserError(`The message is not stuck (state: ${row.message.state}) and will be retried automatically.`);
  }
  return makeDue(outbox, row);
}

/** Reschedules every selected stuck row as the scan finds it. An interruption stops it between rows. */
export async function* redriveAll(
  outbox: OperatorOutbox,
  interruption: AbortSignal,
  isSelected = (_id: string): boolean => true,
): AsyncIterable<RedrivenRow> {
  for await (const row of inTurn(scanRows(outbox), { interruption })) {
    const isStuck = row.kind === 'pending' ? row.message.state === 'stuck' : row.isStuck;
    if (isStuck && isSelected(idOf(row))) yield await makeDue(outbox, row);
  }
}

async function* scanRows(outbox: OperatorOutbox): AsyncIterable<OutboxRow> {
  for await (const page of outbox.scan()) yield* page;
}

async function makeDue(outbox: OperatorOutbox, row: OutboxRow): Promise<RedrivenRow> {
  // Rescheduling an unreadable row is pointless, because the sweep would mark it as stuck again.
  return { id: idOf(row), ending: row.kind === 'pending' ? await outbox.makeDue(row.message) : 'unreadable' };
}

import { UserError } from '../../lambda/core/user-error.ts';
import { nothingChanged } from '../base/cli-error.ts';
import type { Terminal } from '../base/ports.ts';

/**
 * Asks for confirmation before an irreversible action.
 *
 * @param isConfirmed Whether `--yes` was given.
 * @throws UserError when the user declines or there is no terminal.
 */
export async function confirm(terminal: Terminal, question: string, isConfirmed: boolean): Promise<void> {
  if (isConfirmed) return;
  if (!terminal.isInteractive) throw nothingChanged(`${question} Add --yes to confirm without a terminal.`);
  const answer = await terminal.ask(`${question} [y/N] `);
  if (/^y(es)?$/i.test(answer.trim())) return;
  throw nothingChanged('Cancelled.');
}

/** The audit record of an operator action. */
export interface AuditInfo {
  readonly by: string;
  readonly reason: string;
}

/** The maximum lengths of a recorded reason and operator name, in characters. */
export const MAX_REASON_CHARACTERS = 300;
export const MAX_NAME_CHARACTERS = 100;

/** @throws UserError if the reason or the operator name is blank or too long. */
export function requireAuditInfo({ by, reason }: AuditInfo): void {
  requireText('--reason', reason, MAX_REASON_CHARACTERS);
  requireText('--by', by, MAX_NAME_CHARACTERS);
}

function requireText(option: string, text: string, most: number): void {
  if (text.trim() === '') throw new UserError(`${option} must not be blank: it is stored in the audit record.`);
  if (text.length > most) throw new UserError(`${option} has ${text.length} characters; the limit is ${most}.`);
}

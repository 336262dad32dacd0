/**
 * Discard: deletes messages of a DLQ for good, those that were counted before and no others. There is no other copy of
 * them.
 */
import type { Clock } from '../../lambda/core/ports.ts';
import { between, type DurationMs, plus, seconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { confirm, requireWhoAndWhy } from '../confirm.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { openPlace } from '../options.ts';
import { printable } from '../printable.ts';
import {
  type ChoiceOptions,
  type DlqChoice,
  findDeadLetters,
  listDeadLetters,
  MAX_MESSAGES,
  noSuchMessage,
  requireChoice,
} from './choose.ts';
import { type HeldMessages, holdDeadLetters } from './hold-messages.ts';
import type { DeadLetter } from './read-dead-letter.ts';
import { deadLetterAsJson, deadLetterAsLine, nameOf } from './report.ts';

/** For so long messages wait for a person's answer. */
export const HIDDEN_WHILE_ASKING: DurationMs = seconds(900);

/** Taken off: what is visible again may be somebody else's by the time that it is deleted. */
const MARGIN = seconds(60);

export interface DiscardDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly interruption: AbortSignal;
  /** Asks, given all that would be deleted. @throws UserError when they are to be kept. */
  readonly confirm: (deadLetters: readonly DeadLetter[]) => Promise<void>;
  readonly onDiscarded: (deadLetter: DeadLetter) => void;
}

/**
 * @returns what was to be deleted; all of it was, unless it was interrupted.
 * @throws UserError when an id means more than one event, the messages are hidden no longer, or one could not be deleted;
 * it says how many were.
 */
export async function discardDeadLetters(
  { clock, interruption, confirm, onDiscarded }: DiscardDeps,
  held: HeldMessages,
  choice: DlqChoice,
): Promise<readonly DeadLetter[]> {
  const begun = clock.now();
  const chosen = await choose(held, choice, interruption);
  if (interruption.aborted) throw new UserError('interrupted, so nothing was deleted');
  if (chosen.length === 0) return [];

  await confirm(chosen);
  const end = plus(begun, HIDDEN_WHILE_ASKING - MARGIN);
  if (between(clock.now(), end) < 0) {
    throw new UserError('the answer came too late: the messages may be visible to others again. Nothing was deleted');
  }
  for (const [discarded, deadLetter] of chosen.entries()) {
    if (interruption.aborted) break;
    const done = `${discarded} of ${chosen.length} discarded`;
    if (between(clock.now(), end) < 0) {
      throw new UserError(`it took too long: the rest may be visible to others again, so it was left. ${done}`);
    }
    await remove(held, deadLetter, done);
    onDiscarded(deadLetter);
  }
  return chosen;
}

async function choose(
  held: HeldMessages,
  choice: DlqChoice,
  interruption: AbortSignal,
): Promise<readonly DeadLetter[]> {
  const { id, max = MAX_MESSAGES } = choice;
  if (id !== undefined) return (await findDeadLetters(held, choice, id, interruption)).slice(0, max);
  const all: DeadLetter[] = [];
  for await (const deadLetters of listDeadLetters(held, choice)) {
    all.push(...deadLetters);
    if (all.length >= max) break;
  }
  return all.slice(0, max);
}

async function remove(held: HeldMessages, deadLetter: DeadLetter, done: string): Promise<void> {
  try {
    await held.remove(deadLetter.message);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`${done}, and ${printable(deadLetter.identity)} may still be in the DLQ: ${error.message}`);
  }
}

export interface DiscardOptions extends ChoiceOptions {
  readonly reason: string;
  readonly by?: string;
}

export async function discard(options: DiscardOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const { queue: name, id, reason } = options;
  requireChoice(options);
  const by = options.by ?? context.operatorName();
  requireWhoAndWhy({ by, reason });
  const dlq = await (await openPlace(options, context)).queue(`${name}Dlq`);
  let discarded = 0;
  const onDiscarded = (deadLetter: DeadLetter): void => {
    discarded += 1;
    terminal.print(
      options.json === true
        ? JSON.stringify({ ...deadLetterAsJson(deadLetter), discarded: { by, reason } })
        : printable(`${nameOf(deadLetter)}  discarded by ${by}: ${reason}`),
    );
  };
  const ask = (deadLetters: readonly DeadLetter[]): Promise<void> => {
    for (const deadLetter of deadLetters.slice(0, SHOWN_BEFORE_DISCARD)) terminal.note(deadLetterAsLine(deadLetter));
    if (deadLetters.length > SHOWN_BEFORE_DISCARD)
      terminal.note(`… and ${deadLetters.length - SHOWN_BEFORE_DISCARD} more`);
    const what = deadLetters.length === 1 ? 'this message' : `these ${deadLetters.length} messages`;
    return confirm(terminal, `delete ${what} for good?`, options.yes === true);
  };
  const chosen = await holdDeadLetters(dlq, HIDDEN_WHILE_ASKING, context, (held, interruption) =>
    discardDeadLetters({ clock, interruption, confirm: ask, onDiscarded }, held, options),
  );
  if (id !== undefined && chosen.length === 0) throw noSuchMessage(id);
  terminal.note(`${discarded} discarded${discarded < chosen.length ? ', interrupted: the rest is where it was' : ''}`);
  if (name === 'events' && discarded > 0) {
    terminal.note('inbox rows stay as they are: should a provider send such an event again, it is tried again');
    if (chosen.some((deadLetter) => deadLetter.kind === 'event' && deadLetter.envelope.itemIndex === 'all')) {
      terminal.note('entries of a list that cannot be used are not kept again within 14 days, should it be sent again');
    }
  }
  return discarded === chosen.length ? EXIT.done : EXIT.unexpected;
}

/** As many as fit a screen. */
const SHOWN_BEFORE_DISCARD = 20;

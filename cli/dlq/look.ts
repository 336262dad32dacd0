import { assertNever } from '../../lambda/core/assert-never.ts';
import type { BodyStore } from '../../lambda/core/ports.ts';
import { isStored } from '../../lambda/core/queue/envelope.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { openPlace, type PlaceOptions } from '../options.ts';
import { printable } from '../printable.ts';
import { type DlqFilter, findDeadLetters, isFiltered, listDeadLetters, MAX_MESSAGES, noSuchMessage } from './choose.ts';
import { HIDDEN_WHILE_LOOKING, holdDeadLetters } from './hold-messages.ts';
import type { DeadLetter } from './read-dead-letter.ts';
import { DLQ_HEADER, deadLetterAsJson, deadLetterAsLine, deadLetterAsText } from './report.ts';

export interface ListOptions extends DlqFilter, PlaceOptions {
  readonly max?: number;
}

export async function list(options: ListOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { max = MAX_MESSAGES } = options;
  const dlq = await (await openPlace(options, context)).queue(`${options.queue}Dlq`);
  const depth = await dlq.depth();
  let listed = 0;
  const wasInterrupted = await holdDeadLetters(dlq, HIDDEN_WHILE_LOOKING, context, async (held, interruption) => {
    for await (const deadLetters of listDeadLetters(held, options)) {
      for (const deadLetter of deadLetters.slice(0, max - listed)) {
        if (listed === 0 && options.json !== true) terminal.print(DLQ_HEADER);
        listed += 1;
        terminal.print(
          options.json === true ? JSON.stringify(deadLetterAsJson(deadLetter)) : deadLetterAsLine(deadLetter),
        );
      }
      if (listed === max) return false;
    }
    return interruption.aborted;
  });
  if (wasInterrupted) {
    terminal.note(`${listed} of about ${Math.max(depth, listed)}, interrupted: the rest was not looked at`);
    return EXIT.unexpected;
  }
  const isAll = !isFiltered(options);
  const none = isAll ? 'nothing can be seen in it' : `none such can be seen in it, of about ${depth}`;
  terminal.note(listed === 0 ? none : `${listed} of about ${Math.max(depth, listed)}`);
  if (isAll && listed < depth && listed < max) {
    terminal.note('note: others are hidden: somebody looks at them, or a FIFO group shows its first ones alone');
  }
  return EXIT.done;
}

export interface ShowOptions extends DlqFilter, PlaceOptions {
  readonly body?: true;
  readonly output?: string;
}

export async function show(id: string, options: ShowOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { output } = options;
  if (output !== undefined && options.body !== true) throw new UserError('--output is for the body: add --body');
  const deployment = await openPlace(options, context);
  const dlq = await deployment.queue(`${options.queue}Dlq`);
  const deadLetter = await holdDeadLetters(dlq, HIDDEN_WHILE_LOOKING, context, async (held, interruption) => {
    const [found] = await findDeadLetters(held, options, id, interruption);
    if (interruption.aborted) throw new UserError('interrupted before all of the DLQ was looked through');
    return found;
  });
  if (deadLetter === undefined) throw noSuchMessage(id);

  if (options.body !== true) {
    if (options.json === true) terminal.print(JSON.stringify(deadLetterAsJson(deadLetter)));
    else for (const line of deadLetterAsText(deadLetter)) terminal.print(line);
    return EXIT.done;
  }
  const bytes = await bodyOf(deadLetter, deployment.bodies);
  if (deadLetter.kind === 'event' && deadLetter.envelope.contentEncoding !== undefined) {
    terminal.note(`note: the bytes are as they were received: ${printable(deadLetter.envelope.contentEncoding)}`);
  }
  if (output === undefined) await terminal.write(bytes);
  else {
    await context.writeNewFile(output, bytes);
    terminal.note(`${bytes.length} bytes in ${printable(output)}`);
  }
  return EXIT.done;
}

/**
 * The bytes that a message brings: of an event those of its delivery, exactly as they were received.
 *
 * @throws UserError when they are not where the message says.
 */
export async function bodyOf(
  deadLetter: DeadLetter,
  bodies: () => Promise<Pick<BodyStore, 'get'>>,
): Promise<Uint8Array> {
  switch (deadLetter.kind) {
    case 'event': {
      const { body } = deadLetter.envelope;
      if (!isStored(body)) return body.bytes;
      const bytes = await (await bodies()).get(body);
      if (bytes !== undefined) return bytes;
      throw new UserError(`the body is not in ${body.bucket} any more: it is kept there for 30 days`);
    }
    case 'outbox':
    case 'unreadable':
      return Buffer.from(deadLetter.message.body);
    default:
      return assertNever(deadLetter);
  }
}

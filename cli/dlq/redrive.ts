/**
 * Redrive of a DLQ: each message goes back into the queue it came from, and only then out of the DLQ. Nothing is
 * applied from here: what brings an event back goes through the inbox, so one that was applied meanwhile is a no-op.
 *
 * What a crash leaves behind, for each message: not sent, and it is still in the DLQ; sent and not removed, and it is
 * in both, which the inbox makes one.
 *
 * An event comes back into the DLQ when its cause is still there, perhaps while this runs. Each is redriven once a
 * run, so that the run ends.
 */

import { assertNever } from '../../lambda/core/assert-never.ts';
import { type DedupWindow, mayBeForgotten } from '../../lambda/core/inbox/dedup-window.ts';
import type { ParkReason } from '../../lambda/core/outcome.ts';
import type { Clock } from '../../lambda/core/ports.ts';
import { asReceived } from '../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import type { OperatorQueue, OutgoingMessage } from '../aws/operator-queue.ts';
import { confirm } from '../confirm.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { visibleWindow } from '../doctor/checks.ts';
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
import { type HeldMessages, HIDDEN_WHILE_LOOKING, holdDeadLetters } from './hold-messages.ts';
import type { DeadLetter } from './read-dead-letter.ts';
import { nameOf } from './report.ts';

export type RedriveEnding =
  | { readonly kind: 'redriven'; readonly forced: boolean }
  /** It may be older than the dedup window, and nobody decided that it is to be applied all the same. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'unreadable'; readonly problem: string }
  /** Redriven by this run already: a second copy, or it failed again. */
  | { readonly kind: 'again' };

export interface RedriveWish extends DlqChoice {
  readonly processExpired?: true;
}

export interface RedriveDeps {
  readonly inbox: Pick<OperatorInbox, 'read'>;
  readonly clock: Pick<Clock, 'now'>;
  /** Absent where the deployment does not show it: then the message's own reason is all there is. */
  readonly window: DedupWindow | undefined;
  readonly queue: Pick<OperatorQueue, 'send'>;
  readonly interruption: AbortSignal;
  /** Called for each message that is meant, as it ends. */
  readonly onEnding: (deadLetter: DeadLetter, ending: RedriveEnding) => void;
}

/**
 * @throws UserError when a queue cannot be reached, and what was not sent stays in the DLQ; or when an id means more than
 * one event, and nothing was sent.
 */
export async function redriveDeadLetters(deps: RedriveDeps, held: HeldMessages, wish: RedriveWish): Promise<void> {
  const { max = MAX_MESSAGES, processExpired = false } = wish;
  const redriven = new Set<string>();
  let sent = 0;

  async function redrive(deadLetter: DeadLetter): Promise<RedriveEnding> {
    if (deadLetter.kind === 'unreadable') return { kind: 'unreadable', problem: deadLetter.problem };
    if (redriven.has(deadLetter.identity)) return { kind: 'again' };
    redriven.add(deadLetter.identity);
    const expired = await isExpired(deps, deadLetter);
    if (expired && !processExpired) return { kind: 'expired' };
    await deps.queue.send(toOutgoing(deadLetter, expired));
    sent += 1;
    await removeSent(held, deadLetter);
    return { kind: 'redriven', forced: expired };
  }

  for await (const deadLetters of wanted(held, wish, deps.interruption)) {
    // What is under way is bounded by what is received at once, and by what may still be sent.
    let rest = deadLetters;
    while (rest.length > 0 && sent < max) {
      const now = rest.slice(0, max - sent);
      rest = rest.slice(now.length);
      const endings = await Promise.allSettled(
        now.map(async (deadLetter) => deps.onEnding(deadLetter, await redrive(deadLetter))),
      );
      for (const ending of endings) if (ending.status === 'rejected') throw ending.reason;
    }
    if (sent >= max) return;
  }
}

/** At most ten messages at a time, none after it was interrupted. */
async function* wanted(
  held: HeldMessages,
  choice: DlqChoice,
  interruption: AbortSignal,
): AsyncIterable<readonly DeadLetter[]> {
  if (choice.id === undefined) return yield* listDeadLetters(held, choice);
  const deadLetters = await findDeadLetters(held, choice, choice.id, interruption);
  for (let n = 0; n < deadLetters.length && !interruption.aborted; n += AT_ONCE)
    yield deadLetters.slice(n, n + AT_ONCE);
}

/** As many as a queue gives at once. */
const AT_ONCE = 10;

async function removeSent(held: HeldMessages, deadLetter: DeadLetter): Promise<void> {
  try {
    await held.remove(deadLetter.message);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`${deadLetter.identity} was put back to work and is still in the DLQ: ${error.message}`);
  }
}

/**
 * Whether nobody can tell if it was applied before: it says so itself, or it is older than the window by now and the
 * inbox has no row of it. A row, of a parked event for one, tells.
 */
async function isExpired({ inbox, clock, window }: RedriveDeps, deadLetter: DeadLetter): Promise<boolean> {
  if (deadLetter.reason === 'expired') return true;
  if (deadLetter.kind !== 'event' || window === undefined) return false;
  return (
    mayBeForgotten(deadLetter.envelope, clock.now(), window) && (await inbox.read(deadLetter.identity)) === undefined
  );
}

/**
 * The message as it is put back to work. Why it was given up stays in it: that is how whoever receives it knows a
 * redrive, and one by the SQS console, which changes nothing, as well.
 *
 * @param force Somebody decided that its age does not matter.
 */
export function toOutgoing(
  deadLetter: Exclude<DeadLetter, { readonly kind: 'unreadable' }>,
  force: boolean,
): OutgoingMessage {
  const { message } = deadLetter;
  if (deadLetter.kind === 'event') {
    const { envelope } = deadLetter;
    const { parked = { reason: 'receives', lastError: undefined } } = envelope;
    return { body: encodeEnvelope({ ...asReceived(envelope), parked, force }), attributes: {}, fifo: undefined };
  }
  const { reason = 'receives' satisfies ParkReason, force: _, ...own } = message.attributes;
  return {
    body: message.body,
    attributes: { ...own, reason, ...(force ? { force: 'true' } : {}) },
    // One deduplication id a receipt: SQS drops what carries an id that it had within five minutes, and would
    // take this for the sending of then.
    fifo:
      message.groupId === undefined
        ? undefined
        : { groupId: message.groupId, deduplicationId: `${message.messageId}-${message.receives}` },
  };
}

export type RedriveOptions = ChoiceOptions & RedriveWish;

export async function redrive(options: RedriveOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const { queue: name, id } = options;
  requireChoice(options);
  const deployment = await openPlace(options, context);
  const [dlq, queue, inbox] = await Promise.all([
    deployment.queue(`${name}Dlq`),
    deployment.queue(name),
    deployment.inbox(),
  ]);
  const window =
    name === 'events'
      ? await visibleWindow(deployment, terminal, 'only events that say so themselves count as expired')
      : undefined;
  const depth = await dlq.depth();
  if (options.processExpired === true) {
    await confirm(
      terminal,
      'what is older than the dedup window may have been applied before, and would be applied again. Redrive it?',
      options.yes === true,
    );
  }

  const counts = { redriven: 0, expired: 0, unreadable: 0, again: 0 };
  const onEnding = (deadLetter: DeadLetter, ending: RedriveEnding): void => {
    counts[ending.kind] += 1;
    if (options.json === true) {
      const { messageId } = deadLetter.message;
      const name =
        deadLetter.kind === 'event'
          ? `${deadLetter.envelope.source} ${deadLetter.envelope.eventId}`
          : deadLetter.identity;
      terminal.print(JSON.stringify({ name, messageId, ...ending }));
    } else terminal.print(printable(`${nameOf(deadLetter)}  ${describeEnding(ending)}`));
    const done = Object.values(counts).reduce((sum, count) => sum + count, 0);
    if (done % PROGRESS_EVERY === 0) terminal.note(`${done} of about ${Math.max(depth, done)}`);
  };
  const wasInterrupted = await holdDeadLetters(dlq, HIDDEN_WHILE_LOOKING, context, async (held, interruption) => {
    await redriveDeadLetters({ queue, inbox, clock, window, interruption, onEnding }, held, options);
    return interruption.aborted;
  });

  const { redriven, expired, unreadable, again } = counts;
  const left = expired + unreadable + again;
  if (id !== undefined && redriven + left === 0 && !wasInterrupted) throw noSuchMessage(id);
  terminal.note(
    [
      `${redriven} redriven`,
      ...(expired === 0 ? [] : [`${expired} left because they may be older than the dedup window (--process-expired)`]),
      ...(unreadable === 0 ? [] : [`${unreadable} left because nobody can read them`]),
      ...(again === 0 ? [] : [`${again} left because a copy was redriven just now`]),
      ...(wasInterrupted ? ['interrupted: the rest is where it was'] : []),
    ].join(', '),
  );
  return left === 0 && !wasInterrupted ? EXIT.done : EXIT.unexpected;
}

/** A line of progress for so many messages. */
const PROGRESS_EVERY = 100;

function describeEnding(ending: RedriveEnding): string {
  switch (ending.kind) {
    case 'redriven':
      return ending.forced ? 'redriven, whatever its age' : 'redriven';
    case 'expired':
      return 'left: it may be older than the dedup window';
    case 'unreadable':
      return `left: ${ending.problem}`;
    case 'again':
      return 'left: a copy was redriven just now';
    default:
      return assertNever(ending);
  }
}

/** The preview and progress that the commands which act on many events share. */
import { epochMs } from '../../lambda/core/time.ts';
import { printable } from '../base/printable.ts';
import { type KnownEvent, splitKey, summaryOf } from '../records/event-summary.ts';
import { asJsonLine, countOf, nameOf, summaryAsLine } from '../records/report.ts';
import type { EventFilter } from '../records/search-history.ts';
import { confirm } from '../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import type { TargetOptions } from '../toolkit/options.ts';
import type { ActionResult } from './resolve-parked.ts';

/** How many events to preview: about one screen. */
export const PREVIEWED = 20;

const PROGRESS_EVERY = 100;

/** Why a command leaves out an event. */
export interface Skip {
  readonly why: string;
  /** Set if the event needs nothing more, so that the command still succeeds. */
  readonly isExpected?: true;
}

export interface Candidate<Event extends KnownEvent = KnownEvent> {
  readonly event: Event;
  readonly skip: Skip | undefined;
}

/** Lists a command's events. It is called for the preview and again for the action, so that none is kept in memory. */
export type Selection<Event extends KnownEvent = KnownEvent> = () =>
  | AsyncIterable<Candidate<Event>>
  | Iterable<Candidate<Event>>;

/** Creates a selection whose second call excludes the events that arrived after the preview. */
export function selectionOf<Event extends KnownEvent>(
  filter: EventFilter,
  select: (filter: EventFilter) => AsyncIterable<Candidate<Event>>,
): Selection<Event> {
  let to = epochMs(0);
  let isPreview = true;
  return async function* () {
    for await (const candidate of select(isPreview ? filter : { ...filter, to })) {
      to = epochMs(Math.max(to, candidate.event.record?.receivedAt ?? 0));
      yield candidate;
    }
    isPreview = false;
  };
}

export interface BulkPlan<Event extends KnownEvent> {
  /** The first word of the confirmation, such as `Retry`. */
  readonly verb: string;
  /** What happens to each event, such as `queued`. */
  readonly kind: string;
  readonly selection: Selection<Event>;
  readonly act: (event: Event) => Promise<ActionResult>;
  /** What the operator must know before confirming. */
  readonly consequences?: readonly string[];
  /** Describes the previewed events that were no longer selected when their turn came. */
  readonly missed: Skip;
}

export interface BulkOptions extends TargetOptions {
  readonly limit?: number;
  readonly yes?: true;
}

/** Previews the selected events, asks for confirmation and acts on them. */
export async function previewAndRun<Event extends KnownEvent>(
  { verb, kind, selection, act, consequences = [], missed }: BulkPlan<Event>,
  options: BulkOptions,
  context: Context,
): Promise<ExitCode> {
  const { terminal } = context;
  const { limit = Number.POSITIVE_INFINITY } = options;
  const skipped = new Map<string, number>();
  let isComplete = true;
  let eligible = 0;
  for await (const { event, skip } of selection()) {
    if (skip !== undefined) {
      skipped.set(skip.why, (skipped.get(skip.why) ?? 0) + 1);
      isComplete &&= skip.isExpected === true;
    } else if (++eligible <= Math.min(limit, PREVIEWED)) terminal.note(summaryAsLine(summaryOf(event)));
  }
  const total = Math.min(eligible, limit);
  if (total > PREVIEWED) terminal.note(`… and ${total - PREVIEWED} more`);
  for (const [why, count] of skipped) terminal.note(`Skipping ${countOf(count)}: ${why}`);
  terminal.note(`${countOf(total)} to ${verb.toLowerCase()}.`);
  if (total === 0) return isComplete ? EXIT.done : EXIT.unexpected;
  for (const line of consequences) terminal.note(`- ${line}`);
  await confirm(terminal, `${verb} ${countOf(total)}?`, options.yes === true);

  const { code, done } = await runBulk(context, options, kind, total, selection(), async ({ event, skip }) =>
    skip === undefined ? act(event) : undefined,
  );
  if (code !== EXIT.done) return code;
  if (done < total) terminal.note(`${missed.why}: ${countOf(total - done)}.`);
  return isComplete && (done === total || missed.isExpected === true) ? EXIT.done : EXIT.unexpected;
}

/** The result of acting on one item. Without a message, the item's line shows what happened to it. */
export type BulkResult = Pick<ActionResult, 'key' | 'ok'> & { readonly message?: string };

/**
 * Acts on at most `total` items, in order, reporting progress. Ctrl-C stops it between two items.
 *
 * @param act Returns `undefined` to pass over an item without reporting it.
 */
export function runBulk<Item>(
  { terminal, untilInterrupted }: Context,
  { json }: TargetOptions,
  kind: string,
  total: number,
  items: AsyncIterable<Item> | Iterable<Item>,
  act: (item: Item) => Promise<BulkResult | undefined>,
): Promise<{ readonly code: ExitCode; readonly done: number }> {
  return untilInterrupted(async (interruption) => {
    let code: ExitCode = EXIT.done;
    let done = 0;
    try {
      for await (const item of items) {
        if (done === total) break;
        if (interruption.aborted) {
          terminal.note('Interrupted. Run the command again to continue.');
          return { code: EXIT.unexpected, done };
        }
        const result = await act(item);
        if (result === undefined) continue;
        const { key, ok, message } = result;
        const line = { kind: ok ? kind : 'skipped', ...splitKey(key), message };
        terminal.print(json === true ? asJsonLine(line) : `${nameOf(line)}  ${printable(message ?? kind)}`);
        if (!ok) code = EXIT.unexpected;
        else if (++done % PROGRESS_EVERY === 0) terminal.note(`${done} of ${total}`);
      }
      return { code, done };
    } finally {
      terminal.note(`${countOf(done)} ${kind}.`);
    }
  });
}

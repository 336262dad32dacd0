import { days, hours, toIso } from '../../lambda/core/time.ts';
import type { Period } from '../../lambda/extensions/reconcile/apis/provider-api.ts';
import { RECONCILE_STATUSES } from '../../lambda/extensions/reconcile/event-status.ts';
import type { Reconciled, Unapplied } from '../../lambda/extensions/reconcile/reconcile.ts';
import { abridged, printable, shellWord } from '../base/printable.ts';
import { joinLines } from '../records/shown-text.ts';

/** The scope of a report. */
export interface Subject {
  readonly source: string;
  readonly period: Period;
  /** The provider's name and endpoint. */
  readonly sender: string;
}

/** Keeps the text report manageable. JSON output has no limit. */
const MAX_LINES = 10_000;

/** A summary, then each unapplied event and each gap in coverage. */
export function reconciledAsText(
  subject: Subject,
  { sent, counts, unapplied, ignored, backfillable, gaps }: Reconciled,
): readonly string[] {
  const { source, period, sender } = subject;
  const parts = RECONCILE_STATUSES.flatMap((status) => {
    const count = counts.get(status) ?? 0;
    return count > 0 || status === 'applied' || status === 'missing' ? [`${number(count)} ${status}`] : [];
  });
  const left = unapplied.length - MAX_LINES;
  const why = backfillable > 0 ? 'no handler when received' : 'no handler';
  return [
    `${source}, last ${lengthOf(period)}: ${[`${number(sent)} sent`, ...parts].join(', ')}${gaps.length > 0 ? ' (incomplete)' : ''}`,
    `${toIso(period.from)} to ${toIso(period.to)}, listed by ${printable(sender)}`,
    ...unapplied.slice(0, MAX_LINES).map(unappliedAsLine),
    ...[...ignored].map(([type, count]) =>
      printable(`ignored      ${number(count)} of type ${abridged(type)}: ${why}`),
    ),
    ...(left > 0 ? [`and ${number(left)} more; use --json to list all`] : []),
    ...gaps.map((gap) => printable(`gap          ${gap}`)),
  ];
}

export function unappliedAsLine(event: Unapplied): string {
  const { eventId, type, sentAt, outcome } = event;
  const why = joinLines(whyOf(event));
  return printable(`${outcome.is.padEnd(11)}  ${toIso(sentAt)}  ${shellWord(eventId)} (${abridged(type)}): ${why}`);
}

/** The status of the last delivery of an event that the inbox lacks, if the provider reports that it failed. */
export const failedStatusOf = ({ outcome: { is }, failedStatus }: Unapplied): number | undefined =>
  is === 'missing' || is === 'unconfirmed' ? failedStatus : undefined;

function whyOf(event: Unapplied): string {
  const status = failedStatusOf(event);
  return status === undefined ? event.outcome.why : `${event.outcome.why}; its last delivery got status ${status}`;
}

/** The `--json` output: one object per unapplied event, one per type without a handler, and a summary. */
export function reconciledAsJson(
  { source, period, sender }: Subject,
  { sent, counts, unapplied, ignored, gaps }: Reconciled,
): readonly string[] {
  return [
    ...unapplied.map((event) => ({
      kind: event.outcome.is,
      eventId: event.eventId,
      type: event.type,
      sentAt: toIso(event.sentAt),
      why: whyOf(event),
    })),
    ...[...ignored].map(([type, count]) => ({ kind: 'ignored', type, count })),
    {
      kind: 'sum',
      source,
      sender,
      from: toIso(period.from),
      to: toIso(period.to),
      sent,
      ...Object.fromEntries(RECONCILE_STATUSES.map((status) => [status, counts.get(status) ?? 0])),
      gaps,
    },
  ].map((line) => JSON.stringify(line));
}

const number = (count: number): string => count.toLocaleString('en-US');

function lengthOf({ from, to }: Period): string {
  const length = to - from;
  if (length > days(1) && length % days(1) === 0) return `${length / days(1)} days`;
  const minutes = (length % hours(1)) / 60_000;
  if (length < hours(1)) return `${minutes} min`;
  return `${Math.floor(length / hours(1))} h${minutes === 0 ? '' : ` ${minutes} min`}`;
}

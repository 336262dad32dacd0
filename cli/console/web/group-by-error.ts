import type { ParkedRow } from '../../base/views.ts';
import { shownError, shownMessage } from '../../records/shown-text.ts';

export interface ErrorGroup<Row extends ParkedRow = ParkedRow> {
  readonly id: string;
  readonly title: string;
  readonly location: string | undefined;
  readonly events: Row[];
  /** Whether the group's error messages differ in the parts, such as IDs, that the title replaces with `…`. */
  readonly varies: boolean;
}

/**
 * An HTTP status and a failed call's code are not masked. A 422 and a 500 need different decisions, as do a duplicate key
 * and a missing row, so they must not share a Discard button.
 */
const STATUS_OR_CODE = /^[1-5]\d\d$|, code /;

/** A time with its preposition, as in "may have acted since 2027-01-08T10:00:00.000Z". */
const TIME = / (?:since|at) \d{4}-\d\d-\d\dT[\d:.]+Z/g;

/**
 * Omits times, and masks other words that contain a digit. They are usually IDs or amounts, which would put each event in
 * its own group.
 */
const mask = (message: string): string =>
  message
    .replaceAll(TIME, '')
    .replaceAll(/(?:(?:status \d+|an error), code )?[\w-]+/g, (word) =>
      /\d/.test(word) && !STATUS_OR_CODE.test(word) ? '…' : word,
    );

/** Groups events by error, source line, park reason and remedy, the largest group first. */
export function groupByError<Row extends ParkedRow>(events: readonly Row[]): readonly ErrorGroup<Row>[] {
  const groups = new Map<string, ErrorGroup<Row>>();
  for (const event of events) {
    const { lastError: error, parkReason, parking } = event;
    const title = error === null ? (parkReason ?? 'No error recorded') : shownError(error);
    const pattern = error === null ? title : `${error.name}: ${mask(shownMessage(error))}`;
    const id = JSON.stringify([pattern, error?.location, parkReason, parking?.section, parking?.redrive]);
    const group = groups.get(id) ?? { id, title, location: error?.location, events: [], varies: false };
    group.events.push(event);
    groups.set(id, group.title === title ? group : { ...group, title: pattern, varies: true });
  }
  return [...groups.values()].sort((a, b) => b.events.length - a.events.length || a.id.localeCompare(b.id));
}

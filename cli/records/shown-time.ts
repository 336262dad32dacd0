/** The time by which the CLI and the console list an event. The browser imports this file. */
import type { EventRow } from '../base/views.ts';

type Timed = Pick<EventRow, 'receivedAt' | 'queuedAt'>;

/** When an event was received, or a repair was queued. */
export const shownTime = ({ receivedAt, queuedAt }: Timed): string => queuedAt ?? receivedAt;

/** Sorts one page for display. History returns a repair beside its event, however much later it ran. */
export const newestFirst = <Event extends Timed>(events: readonly Event[]): readonly Event[] =>
  events.toSorted((a, b) => shownTime(b).localeCompare(shownTime(a)));

import type { ComponentChildren, VNode } from 'preact';
import type { ParkedRow } from '../../../base/views.ts';
import { plural, visible } from '../format.ts';
import type { ErrorGroup } from '../group-by-error.ts';
import { useKept } from '../use-kept.ts';
import { ParkAdvice } from './park-advice.tsx';

const COLLAPSED_ROWS = 5;

interface Props<Row extends ParkedRow> extends ErrorGroup<Row> {
  readonly noun: string;
  readonly table: (rows: readonly Row[]) => VNode;
  /** The buttons. */
  readonly children: ComponentChildren;
}

/** Parked events or messages that share an error. */
export function ParkedGroup<Row extends ParkedRow>({
  id,
  title,
  location,
  events,
  noun,
  table,
  children,
}: Props<Row>): VNode {
  const [isExpanded, setExpanded] = useKept(`all of ${noun} ${id}`);
  const [first] = events;
  return (
    <article class="card">
      <div class="card-head spread">
        <div class="card-title">
          <h2>{visible(title)}</h2>
          <p class="muted">
            {plural(events.length, noun)}
            {location !== undefined && (
              <>
                {' '}
                · <code>{visible(location)}</code>
              </>
            )}
          </p>
        </div>
        <div class="row">{children}</div>
      </div>
      {first !== undefined && <ParkAdvice {...first} place={`${noun} ${id}`} />}
      {table(isExpanded ? events : events.slice(0, COLLAPSED_ROWS))}
      {events.length > COLLAPSED_ROWS && (
        <div class="card-foot">
          <button type="button" class="small" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? 'Show fewer' : `Show all ${events.length}`}
          </button>
        </div>
      )}
    </article>
  );
}

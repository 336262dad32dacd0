/** The cards that open an event's page: why it is not applied, and how it was corrected. */

import type { VNode } from 'preact';
import type { EventDetails, ParkedRow } from '../../../base/views.ts';
import { shownStatus } from '../../../records/shown-status.ts';
import { visible } from '../format.ts';
import { eventHref } from '../route.ts';
import { ErrorDetails, ErrorOfWork, OpenCalls } from './error-details.tsx';
import { MessageLines } from './event-table.tsx';
import { Card } from './layout.tsx';
import { Decision, ParkAdvice } from './park-advice.tsx';
import { Status, Time } from './values.tsx';

type Props = { readonly event: EventDetails };

/** Explains the event's dead letter. */
export const WhyParked = ({ parked }: { readonly parked: ParkedRow }): VNode => (
  <Card title="Why it is parked">
    <div class="card-text">
      <Decision {...parked} />
      {parked.lastError !== null && <ErrorDetails {...parked.lastError} />}
      <OpenCalls calls={parked.openCalls} />
      <ParkAdvice {...parked} place={parked.key} startsOpen />
    </div>
  </Card>
);

/** The error or wait that keeps the event from being applied, as the tables have it. */
export function Obstacle({ event }: Props): VNode | null {
  const { status, lastError, nextAttemptAt } = event;
  if (!['claimed', 'failed', 'parked', 'discarded'].includes(status) || lastError === null) return null;
  const isDiscarded = status === 'discarded';
  const title = shownStatus(event) === 'waiting' ? 'Why it is waiting' : isDiscarded ? 'Last attempt' : 'Last error';
  const next = nextAttemptAt !== undefined && (
    <span class="muted">
      Next attempt <Time at={nextAttemptAt} />
    </span>
  );
  return (
    <Card title={title} actions={next}>
      <div class="card-text">
        <ErrorOfWork error={lastError} isDiscarded={isDiscarded} />
        <OpenCalls calls={event.openCalls} isDiscarded={isDiscarded} />
      </div>
    </Card>
  );
}

export function Repairs({ event: { repairs } }: Props): VNode | null {
  if (repairs === undefined) return null;
  return (
    <Card title="Repairs">
      <ul class="list">
        {repairs.map((repair) => (
          <li key={repair.key} class="effect">
            <Status value={shownStatus(repair)} />
            <span class="spread">
              <a href={eventHref(repair)}>{visible(repair.name)}</a>
              <span class="muted">{repair.processedAt !== null && <Time at={repair.processedAt} />}</span>
            </span>
            <MessageLines messages={repair.messages ?? []} />
            {repair.lastError !== null && <ErrorDetails {...repair.lastError} />}
          </li>
        ))}
      </ul>
    </Card>
  );
}

import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { ParkedEvents, QueueDepths } from '../../api.ts';
import { type Action, ActionButtons, ActionDialog, ReadOnlyNotice } from '../components/actions.tsx';
import { EventTable } from '../components/event-table.tsx';
import { PageHeading } from '../components/layout.tsx';
import { Empty, HistoryOff, Loaded } from '../components/states.tsx';
import { plural, visible } from '../format.ts';
import { type ErrorGroup, groupByError } from '../group-by-error.ts';
import type { ViewProps } from '../route.ts';
import { useResource } from '../use-resource.ts';

/** Each refresh reads every parked event, and AWS bills for it. */
const DEPLOYED_REFRESH_MS = 30_000;

const COLLAPSED_ROWS = 5;

export function Parked({ session }: ViewProps): VNode {
  const refreshMs = session.isLocal ? session.refreshMs : DEPLOYED_REFRESH_MS;
  const parked = useResource<ParkedEvents>('api/parked', refreshMs);
  const queues = useResource<QueueDepths>('api/queues', refreshMs);
  const [action, setAction] = useState<Action>();
  const deadLetters = queues.data?.deadLetters ?? 0;

  function refresh(): void {
    setAction(undefined);
    parked.reload();
    queues.reload();
  }

  return (
    <>
      <PageHeading
        title="Parked events"
        actions={
          <button type="button" onClick={refresh}>
            Refresh
          </button>
        }
      >
        Events that are no longer retried, grouped by error. Fix the cause, then redrive them.
      </PageHeading>
      {!session.hasHistory && <HistoryOff />}
      {!session.canWrite && <ReadOnlyNotice />}
      <Loaded resource={parked}>
        {({ events, isTruncated }) => (
          <>
            {(isTruncated || deadLetters > events.length) && (
              <p class="notice warning">
                {isTruncated
                  ? 'More events may be parked.'
                  : `The dead-letter queue holds ${plural(deadLetters, 'message')}, including duplicates or messages not listed here.`}{' '}
                Run <code>oncehook dlq list</code> to see all of them.
              </p>
            )}
            {events.length === 0 && (
              <div class="card">
                <Empty title="No parked events">Events appear here after a permanent error or their last retry.</Empty>
              </div>
            )}
            {groupByError(events).map((group) => (
              <Group key={group.id} {...group}>
                <ActionButtons session={session} events={group.events} onChoose={setAction} />
              </Group>
            ))}
          </>
        )}
      </Loaded>
      {action !== undefined && <ActionDialog {...action} session={session} onClose={refresh} />}
    </>
  );
}

function Group({
  title,
  location,
  reason,
  events,
  varies,
  children,
}: ErrorGroup & { readonly children: ComponentChildren }): VNode {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <article class="card">
      <div class="card-head spread">
        <div class="card-title">
          <h2>{visible(title)}</h2>
          <p class="muted">
            {plural(events.length, 'event')}
            {reason !== undefined && reason !== title && ` · ${reason}`}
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
      <EventTable label={title} events={isExpanded ? events : events.slice(0, COLLAPSED_ROWS)} showsErrors={varies} />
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

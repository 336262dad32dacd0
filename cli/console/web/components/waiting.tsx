import type { VNode } from 'preact';
import { describeAge } from '../../../describe-age.ts';
import type { Backlog, SourceBacklog } from '../../api.ts';
import { plural, visible } from '../format.ts';
import { eventHref, href } from '../route.ts';
import { useResource } from '../use-resource.ts';
import { Card } from './layout.tsx';
import { Loaded } from './states.tsx';
import { Time } from './values.tsx';

/**
 * Shows the events that are currently waiting. The charts cannot, because backoff reduces the number of failed attempts
 * during an outage.
 */
export function Waiting({ refreshMs }: { readonly refreshMs: number }): VNode {
  const backlog = useResource<Backlog>('api/waiting', refreshMs);
  return (
    <Loaded resource={backlog}>
      {({ sources, isCapped, queuedMessages }) => {
        const total = sources.reduce((sum, { count }) => sum + count, 0);
        const queue =
          queuedMessages !== null && queuedMessages > 0
            ? `The events queue holds about ${plural(queuedMessages, 'message')}. Without history, only failed events are counted by source.`
            : undefined;
        if (total === 0 && !isCapped) return <p class="notice">{queue ?? 'No events are waiting.'}</p>;
        return (
          <Card title={`${isCapped ? 'At least ' : ''}${plural(total, 'event')} waiting`}>
            <ul class="list">
              {sources.map((each) => (
                <SourceWait key={each.source} {...each} />
              ))}
            </ul>
            {queue !== undefined && <p class="card-foot muted">{queue}</p>}
          </Card>
        );
      }}
    </Loaded>
  );
}

function SourceWait({ source, count, isCapped, isSampled, oldestAt, latestError: error }: SourceBacklog): VNode {
  const age = oldestAt === null ? undefined : describeAge(Date.now() - Date.parse(oldestAt));
  return (
    <li>
      <div class="spread">
        <span class="row">
          <strong>{source}</strong>
          <span>
            {isCapped && 'At least '}
            {plural(count, 'event')}
            {age !== undefined && `, the oldest for ${isSampled ? 'at least ' : ''}${age}`}
          </span>
        </span>
        <a href={href('events', { source, status: error === null ? 'queued' : 'failed' })}>
          View {error === null ? 'queued' : 'failed'} events
        </a>
      </div>
      {error !== null && (
        <>
          <pre class="error-text">{visible(`${error.name}: ${error.message}`)}</pre>
          <p class="muted">
            Latest error{isSampled && ' in a sample'}, <Time at={error.at} />, from{' '}
            <a href={eventHref({ source, eventId: error.eventId })}>{visible(error.eventId)}</a>
          </p>
        </>
      )}
    </li>
  );
}

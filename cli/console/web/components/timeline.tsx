import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import { describeResponse } from '../../../events/describe-response.ts';
import type { EventDetails, Failure, TimelineEntry } from '../../api.ts';
import { visible } from '../format.ts';
import { withQuery } from '../request.ts';
import { useResource } from '../use-resource.ts';
import { Card } from './layout.tsx';
import { Status, Time } from './values.tsx';

/** Deliveries, attempts and operator actions, newest first. */
export function Timeline({ event }: { readonly event: EventDetails }): VNode {
  const { source, eventId, timeline } = event;
  // Response bodies need the payload IAM permission, so they are loaded separately.
  const bodies = useResource<Readonly<Record<string, string>>>(withQuery('api/responses', { source, eventId }));
  const newestBodyAt = timeline.findLast(({ response }) => response?.hasBody === true)?.response?.at;
  const isOutdated = newestBodyAt !== undefined && bodies.data !== undefined && bodies.data[newestBodyAt] === undefined;
  useEffect(() => {
    if (isOutdated) bodies.reload();
  }, [isOutdated, newestBodyAt]);

  return (
    <Card title="Timeline">
      {bodies.error !== undefined && newestBodyAt !== undefined && (
        <p class="notice warning">Response bodies are not shown. {bodies.error}</p>
      )}
      <ol class="list">
        {timeline.toReversed().map((entry) => {
          const { at, kind, attempt, error, response } = entry;
          const body = response?.hasBody === true ? bodies.data?.[response.at] : undefined;
          return (
            <li key={`${at} ${kind} ${attempt}`}>
              <div class="spread">
                <span class="row">
                  <Status value={kind} />
                  <span>{visible(describeEntry(entry, source))}</span>
                </span>
                <span class="muted">
                  <Time at={at} />
                </span>
              </div>
              {error !== undefined && <ErrorDetails {...error} />}
              {response !== undefined && <p class="muted">Route: {visible(describeResponse(response))}</p>}
              {body !== undefined && <pre class="stack">{visible(body)}</pre>}
            </li>
          );
        })}
      </ol>
    </Card>
  );
}

function describeEntry({ kind, attempt, by, reason }: TimelineEntry, source: string): string {
  if (by !== undefined) return `${by}: ${reason}`;
  if (kind === 'received') return `From ${source}`;
  if (kind === 'duplicate') return `Delivered again by ${source}`;
  return attempt === undefined ? 'Before it was cleared' : `Attempt ${attempt}`;
}

const ErrorDetails = ({ name, message, location, causes = [], stack = [] }: Failure): VNode => (
  <>
    <pre class="error-text">{visible(`${name}: ${message}`)}</pre>
    {location !== undefined && <code>at {visible(location)}</code>}
    {causes.length > 0 && (
      <pre class="error-text">
        {visible(causes.map((cause) => `Caused by ${cause.name}: ${cause.message}`).join('\n'))}
      </pre>
    )}
    {stack.length > 1 && (
      <details>
        <summary class="muted">Stack trace</summary>
        <pre class="stack">{visible(stack.join('\n'))}</pre>
      </details>
    )}
  </>
);

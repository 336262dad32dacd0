import type { VNode } from 'preact';
import type { EventDetails, Failure } from '../../api.ts';
import { visible } from '../format.ts';
import { Card } from './layout.tsx';
import { Status, Time } from './values.tsx';

interface Entry {
  readonly at: string;
  readonly status: string;
  readonly text: string;
  readonly error?: Failure;
}

/** Attempts and operator actions, newest first. */
export function Timeline({ event }: { readonly event: EventDetails }): VNode {
  const entries: Entry[] = [
    ...event.failures.map(({ at, attempt, error }) => ({ at, status: 'failed', text: `Attempt ${attempt}`, error })),
    ...event.actions.map(({ at, action, by, reason }) => ({ at, status: action, text: `${by}: ${reason}` })),
    ...(event.processedAt === null
      ? []
      : [{ at: event.processedAt, status: event.status, text: `Attempt ${event.attempts}` }]),
  ];
  entries.sort((a, b) => a.at.localeCompare(b.at)).reverse();
  entries.push({ at: event.receivedAt, status: 'received', text: `From ${event.source}` });
  return (
    <Card title="Timeline">
      <ol class="list">
        {entries.map(({ at, status, text, error }) => (
          <li key={`${at} ${status} ${text}`}>
            <div class="spread">
              <span class="row">
                <Status value={status} />
                <span>{visible(text)}</span>
              </span>
              <span class="muted">
                <Time at={at} />
              </span>
            </div>
            {error !== undefined && <ErrorDetails {...error} />}
          </li>
        ))}
      </ol>
    </Card>
  );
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

import type { VNode } from 'preact';
import type { Failure } from '../../../base/views.ts';
import { isWaiting } from '../../../records/shown-status.ts';
import { visible } from '../format.ts';

/** An error with its source line, causes and stack, or the reason for a wait. */
export const ErrorDetails = (error: Failure): VNode =>
  isWaiting(error) ? <p>{visible(error.message)}</p> : <FailureDetails {...error} />;

const FailureDetails = ({ name, message, location, causes = [], stack = [] }: Failure): VNode => (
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

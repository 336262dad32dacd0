import type { ComponentChildren, VNode } from 'preact';
import type { Resource } from '../use-resource.ts';
import type { Titled } from './layout.tsx';

interface LoadedProps<Data> {
  readonly resource: Resource<Data>;
  readonly children: (data: Data) => ComponentChildren;
}

/** Shows a resource's loading state, error and data. */
export function Loaded<Data>({ resource: { data, error, reload }, children }: LoadedProps<Data>): VNode {
  return (
    <>
      {error !== undefined && (
        <div class="notice bad spread" role="alert">
          <span>{error}</span>
          <button type="button" onClick={reload}>
            Retry
          </button>
        </div>
      )}
      {data === undefined && error === undefined && (
        <div class="skeleton" role="status" aria-label="Loading">
          <div />
          <div />
          <div />
        </div>
      )}
      {data !== undefined && children(data)}
    </>
  );
}

export const Empty = ({ title, children }: Omit<Titled, 'actions'>): VNode => (
  <div class="empty">
    <strong>{title}</strong>
    <p>{children}</p>
  </div>
);

export const HistoryOff = (): VNode => (
  <p class="notice">
    <strong>Event history is off.</strong> The inbox has no payloads, tags or ignored events. To record them, remove{' '}
    <code>history: false</code> from the Oncehook construct and deploy.
  </p>
);

import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { EventKey, Session } from '../../base/views.ts';
import { type Query, withQuery } from './request.ts';

export interface ViewProps {
  readonly session: Session;
  readonly query: Query;
  /** The Pause button, for a view that shows it. */
  readonly pauseControl?: ComponentChildren;
}

export const href = (view: string, query: Query = {}): string => withQuery(`#/${view}`, query);

export const eventHref = ({ source, eventId }: EventKey): string => href('event', { source, eventId });

export function navigate(view: string, query: Query): void {
  location.hash = href(view, query);
}

/** The current view and its filters, which live in the URL fragment. */
export function useRoute(): { readonly view: string; readonly query: Query } {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const update = (): void => setHash(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  const [, view = 'overview', search = ''] = /^#\/([^?]+)(.*)$/.exec(hash) ?? [];
  const query = useMemo(() => Object.fromEntries(new URLSearchParams(search)), [search]);
  return { view, query };
}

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

/** How long a restored view may take to load its content. */
const RESTORE_MS = 5000;

/** Starts a new view, search or page at the top, and returns to the position of one that Back reaches, once its content has loaded. */
export function useScrollRestoration(view: string, query: Query): void {
  useLayoutEffect(() => {
    const save = (): void => history.replaceState({ scrollY }, '');
    // Every way to leave a view starts with one of these.
    const listening = new AbortController();
    for (const type of ['click', 'submit', 'change'])
      addEventListener(type, save, { capture: true, signal: listening.signal });
    history.scrollRestoration = 'manual';

    const wanted = Number(history.state?.scrollY ?? 0);
    const growth = new ResizeObserver(() => {
      scrollTo(0, wanted);
      if (scrollY >= wanted) growth.disconnect();
    });
    growth.observe(document.body);
    const timer = setTimeout(() => growth.disconnect(), RESTORE_MS);
    return () => {
      listening.abort();
      growth.disconnect();
      clearTimeout(timer);
    };
  }, [view, query]);
}

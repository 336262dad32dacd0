import type { FunctionComponent, VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Session } from '../../base/views.ts';
import { ParkedPage } from './components/park-advice.tsx';
import { PauseBar } from './components/pause.tsx';
import { SearchBox } from './components/search-box.tsx';
import { Empty, Loaded } from './components/states.tsx';
import { ThemeSelect } from './components/theme-select.tsx';
import { NO_RESPONSE, SESSION_PATH } from './request.ts';
import { href, useRoute, useScrollRestoration, type ViewProps } from './route.ts';
import { IsDisconnected, useResource } from './use-resource.ts';
import { Deliveries } from './views/deliveries.tsx';
import { EventView } from './views/event.tsx';
import { Events } from './views/events.tsx';
import { Overview } from './views/overview.tsx';
import { Parked } from './views/parked.tsx';
import { Send } from './views/send.tsx';
import { Tables } from './views/tables.tsx';

interface View {
  readonly name: string;
  readonly title: string;
  readonly Component: FunctionComponent<ViewProps>;
  /** The navigation entry to highlight, for a view that has no entry of its own. */
  readonly parent?: string;
}

const VIEWS: readonly View[] = [
  { name: 'overview', title: 'Overview', Component: Overview },
  { name: 'events', title: 'Events', Component: Events },
  { name: 'event', title: 'Event', Component: EventView, parent: 'events' },
  { name: 'parked', title: 'Parked', Component: Parked },
];

const EMULATOR_VIEWS: readonly View[] = [
  { name: 'deliveries', title: 'Deliveries', Component: Deliveries },
  { name: 'tables', title: 'Tables', Component: Tables },
  { name: 'send', title: 'Send', Component: Send },
];

/** Picks up sources added while the emulator runs. It makes no AWS request. */
const SESSION_REFRESH_MS = 5000;

export function App(): VNode {
  const resource = useResource<Session>(SESSION_PATH, SESSION_REFRESH_MS);
  const session = resource.data;
  const { view, query } = useRoute();
  const views = session?.hasEmulator ? [...VIEWS, ...EMULATOR_VIEWS] : VIEWS;
  const current = views.find(({ name }) => name === view);
  const main = useRef<HTMLElement>(null);
  const previous = useRef(view);

  useEffect(() => {
    document.title = `${current?.title ?? 'Console'} · Oncehook`;
    if (previous.current === view) return;
    previous.current = view;
    // Move the focus to the new view. The clicked link has disappeared, which would send keyboard users back to the top
    // of the page.
    if (document.activeElement === document.body) main.current?.focus({ preventScroll: true });
  }, [view, current]);
  useScrollRestoration(view, query);
  useEffect(() => {
    function checkSession(event: Event): void {
      if (event instanceof CustomEvent && event.detail !== SESSION_PATH && resource.error === undefined)
        resource.reload();
    }
    addEventListener(NO_RESPONSE, checkSession);
    return () => removeEventListener(NO_RESPONSE, checkSession);
  }, [resource]);

  return (
    <>
      <header class="top">
        <button type="button" class="skip" onClick={() => main.current?.focus()}>
          Skip to content
        </button>
        <div class="top-row">
          <a class="brand" href={href('overview')}>
            <img src="icon.svg" alt="" width="26" height="26" />
            Oncehook
          </a>
          <span class="target">
            {session?.name}
            {session?.isLocal === false && (
              <span class={session.canWrite ? 'badge warning' : 'badge'}>
                {session.canWrite ? 'Writes allowed' : 'Read-only'}
              </span>
            )}
            {resource.error !== undefined && <span class="badge bad">Disconnected</span>}
          </span>
          <SearchBox query={view === 'events' ? query : {}} hasHistory={session?.hasHistory ?? true} />
          <ThemeSelect />
        </div>
        <nav aria-label="Main">
          {views
            .filter(({ parent }) => parent === undefined)
            .map(({ name, title }) => (
              <a key={name} href={href(name)} aria-current={name === (current?.parent ?? view) ? 'page' : undefined}>
                {title}
              </a>
            ))}
        </nav>
      </header>
      <main ref={main} tabIndex={-1}>
        <Loaded
          resource={resource.error === undefined ? resource : { ...resource, error: `Disconnected. ${resource.error}` }}
        >
          {() => null}
        </Loaded>
        {session === undefined ? null : current === undefined ? (
          <Empty title="Page not found">
            <a href={href('overview')}>Go to the overview</a>
          </Empty>
        ) : (
          <IsDisconnected.Provider value={resource.error !== undefined}>
            <ParkedPage.Provider value={session.parkedPage}>
              <PauseBar session={session}>
                {(control) => <current.Component session={session} query={query} pauseControl={control} />}
              </PauseBar>
            </ParkedPage.Provider>
          </IsDisconnected.Provider>
        )}
      </main>
    </>
  );
}

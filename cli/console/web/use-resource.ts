import { createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { REFRESH_HEADER } from '../../base/views.ts';
import { messageOf, request, SESSION_PATH } from './request.ts';

export interface Resource<Data> {
  /** The last successful response for this path. A failed refresh keeps it. */
  readonly data?: Data;
  readonly error?: string;
  reload(): void;
}

/** While the session has an error, that is the only one shown. Everything else is loaded again when it ends. */
export const IsDisconnected = createContext(false);

/** A search can read many pages. The session reads nothing once it is connected, so it shows a hang early. */
const timeoutMsOf = (path: string): number => (path === SESSION_PATH ? 10_000 : 60_000);

const readJson = (response: Response) => response.json();

/**
 * Loads `path`, and again `refreshMs` after each response. Hidden tabs do not refresh, because AWS bills for reads.
 *
 * @param path `undefined` loads nothing.
 * @param read Must keep its identity between renders.
 */
export function useResource<Data>(
  path: string | undefined,
  refreshMs?: number,
  read: (response: Response) => Promise<Data> = readJson,
): Resource<Data> {
  const [state, setState] = useState<{ path: string | undefined; data?: Data; error?: string }>({ path });
  const [reloads, setReloads] = useState(0);
  const isDisconnected = useContext(IsDisconnected);

  useEffect(() => {
    if (isDisconnected) setState(({ error: _, ...last }) => last);
    if (path === undefined || isDisconnected) return undefined;
    const url = path;
    const controller = new AbortController();
    const { signal } = controller;
    let timer: number | undefined;

    async function load(): Promise<void> {
      let delayMs = refreshMs;
      try {
        const response = await request(url, { signal }, timeoutMsOf(url));
        if (delayMs !== undefined) delayMs = Math.max(delayMs, Number(response.headers.get(REFRESH_HEADER)));
        const data = await read(response);
        if (!signal.aborted) setState({ path, data });
      } catch (error) {
        if (!signal.aborted) setState((last) => ({ ...(last.path === path && last), path, error: messageOf(error) }));
      }
      if (delayMs !== undefined && !signal.aborted) timer = setTimeout(loadWhenVisible, delayMs);
    }
    function loadWhenVisible(): void {
      if (document.hidden) document.addEventListener('visibilitychange', load, { once: true, signal });
      else void load();
    }

    void load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [path, refreshMs, read, reloads, isDisconnected]);

  const { error, ...loaded } = state.path === path ? state : { error: undefined };
  const shown = isDisconnected || error === undefined ? loaded : { ...loaded, error };
  return { ...shown, reload: () => setReloads((count) => count + 1) };
}

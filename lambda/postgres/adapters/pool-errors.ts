interface Emitter {
  on(event: string, listener: (value: Emitter) => void): unknown;
  listeners(event: string): readonly unknown[];
}

const isEmitter = (value: unknown): value is Emitter =>
  typeof value === 'object' && value !== null && 'on' in value && 'listeners' in value;

function listenOnce(emitter: Emitter, event: string, listener: (value: Emitter) => void): void {
  if (!emitter.listeners(event).includes(listener)) emitter.on(event, listener);
}

const ignore = (): void => {};
const ignoreErrors = (emitter: Emitter): void => listenOnce(emitter, 'error', ignore);

/**
 * Keeps a lost connection from ending the process. `pg` emits `error` on the pool for an idle client and on the client
 * while it is checked out, and Node throws an unhandled `error` event. The affected query still rejects.
 */
export function handlePoolErrors(pool: unknown): void {
  if (!isEmitter(pool)) return;
  ignoreErrors(pool);
  listenOnce(pool, 'acquire', ignoreErrors);
}

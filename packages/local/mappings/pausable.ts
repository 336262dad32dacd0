import type { Timers } from '../functions/timers.ts';

/** Pause, resume and stop controls for a poller, with an interruptible wait. */
export interface Pausable {
  readonly isStopped: boolean;
  /** Set only while the poller is paused. Resolves when it is resumed or stopped. */
  readonly resumed: Promise<void> | undefined;
  /** Resolves after `ms` milliseconds, or earlier if `wake` or `stop` is called. */
  wait(ms: number): Promise<void>;
  wake(): void;
  pause(): void;
  resume(): void;
  /** Stops the poller, ending any current wait or pause. */
  stop(): void;
}

export function createPausable(timers: Timers): Pausable {
  let isStopped = false;
  let gate: PromiseWithResolvers<void> | undefined;
  let wake: () => void = () => {};
  const resume = (): void => {
    gate?.resolve();
    gate = undefined;
  };
  return {
    get isStopped() {
      return isStopped;
    },
    get resumed() {
      return gate?.promise;
    },
    wait: (ms) =>
      new Promise((resolve) => {
        if (isStopped) {
          resolve();
          return;
        }
        const cancel = timers.after(ms, resolve);
        wake = () => {
          cancel();
          resolve();
        };
      }),
    wake: () => wake(),
    pause() {
      gate ??= Promise.withResolvers<void>();
    },
    resume,
    stop() {
      isStopped = true;
      resume();
      wake();
    },
  };
}

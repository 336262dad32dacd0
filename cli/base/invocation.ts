/**
 * The options of the running command that affect the wording of its messages. They follow the asynchronous call chain,
 * because errors and hints are written in every layer, far from the options.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface Invocation {
  readonly stack?: string | undefined;
  readonly region?: string | undefined;
  readonly profile?: string | undefined;
  readonly proxy?: string | undefined;
  readonly entry?: string | undefined;
}

const running = new AsyncLocalStorage<Invocation>();

/** Runs one command, whose options {@link recordInvocation} adds as they become known. */
export const withInvocation = <T>(work: () => T): T => running.run({}, work);

/** Has no options outside a command, as in the emulator's console. */
export const invocation = (): Invocation => running.getStore() ?? {};

export const recordInvocation = (options: Invocation): void => void Object.assign(invocation(), options);

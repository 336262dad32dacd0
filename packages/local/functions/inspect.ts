/** `--inspect`: each function that runs handlers gets one long-lived process with a debugger port. */

import { createServer } from 'node:http';
import { UserError } from '../../../lambda/core/user-error.ts';
import { closeServer, listenOnLoopback } from '../base/loopback-server.ts';
import { startWith } from '../base/start-with.ts';
import type { StackSpec } from '../stack/template/stack-spec.ts';
import type { PoolSettings } from './function-pool.ts';

/** The functions that get a debugger, in port order. */
const INSPECTED = ['receive', 'work', 'consume'];

/**
 * The function timeout while debugging. It must be finite because the timeout determines the length of an event's
 * lease. If a process is killed at a breakpoint, its event is blocked until that lease expires.
 */
const TIMEOUT_MS = 60 * 60_000;

/**
 * Limits a debugged function to one instance, because only one process can open its debugger port. Other invocations
 * wait for that instance.
 */
export const INSPECT_POOL: Partial<PoolSettings> = { maxInstances: 1, waitMs: TIMEOUT_MS };

const portAt = (firstPort: number, offset: number): number => (firstPort === 0 ? 0 : firstPort + offset);

/** Adds debugger ports to the stack, and extends the timeouts that would end a paused invocation. */
export function withInspector(stack: StackSpec, firstPort: number): StackSpec {
  const routes = stack.httpApi.routes.map((route) => ({
    ...route,
    target: { ...route.target, timeoutMs: TIMEOUT_MS },
  }));
  const functions = stack.functions.map((spec) => {
    const offset = INSPECTED.indexOf(spec.key);
    return offset < 0 ? spec : { ...spec, timeoutMs: TIMEOUT_MS, inspectPort: portAt(firstPort, offset) };
  });
  return { ...stack, functions, httpApi: { ...stack.httpApi, routes } };
}

/**
 * Checks that the debugger ports are free, because Node would otherwise run the function without a debugger.
 *
 * @throws UserError if a port is unavailable.
 */
export async function requireInspectPorts(firstPort: number): Promise<void> {
  for (const offset of INSPECTED.keys()) {
    const port = portAt(firstPort, offset);
    const server = createServer();
    await listenOnLoopback(server, port).catch(() => {
      const command = startWith('--inspect', 'PORT');
      throw new UserError(`Debugger port ${port} is unavailable. Pass the first of three free ports: ${command}`);
    });
    await closeServer(server);
  }
}

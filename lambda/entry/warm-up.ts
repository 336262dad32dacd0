import { withTimeout } from '../adapters/with-timeout.ts';
import type { Telemetry } from '../core/ports.ts';
import { milliseconds } from '../core/time.ts';

/** Several times what a warm-up's calls normally take, and a sixth of the shortest provider deadline. */
const WARM_UP_TIMEOUT = milliseconds(500);

/**
 * Runs tasks during initialization, when Lambda allocates more CPU than it does for an invocation. It never fails and
 * waits only briefly, so the first invocation must retry whatever is missing.
 */
export async function warmUp(
  telemetry: Pick<Telemetry, 'warn'>,
  tasks: readonly ((() => unknown) | undefined)[],
): Promise<void> {
  const settled = Promise.allSettled(tasks.map(async (task) => task?.()));
  await withTimeout(settled, WARM_UP_TIMEOUT).catch(() => telemetry.warn('warm-up timed out', {}));
}

import { seconds } from '../../../lambda/core/time.ts';
import { isAccessDenied } from '../../aws/explain-error.ts';
import { unavailable } from '../../base/expected-error.ts';
import { plural } from '../../base/printable.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { Context } from '../../toolkit/context.ts';

/** A healthy stack also queues history writes, such as those of a large batch, but finishes them within this time. */
const MAX_WAIT = seconds(60);
const POLL = seconds(2);

export const WAS_BEHIND =
  'History was behind, so this command may have missed events. Check for them once it has caught up.';

export type HistoryState = 'current' | 'behind' | 'unknown';

/** Waits for the history queue to be empty once, because a selection misses the events whose records are still in it. */
export async function waitForHistory(
  { deployment }: HistoryServices,
  { clock, terminal }: Pick<Context, 'clock' | 'terminal'>,
): Promise<HistoryState> {
  let why = 'That needs the policy in the output HistoryPayloadPolicyArn.';
  function keepReason(error: Error): undefined {
    const { message } = error;
    unavailable(error);
    if (!isAccessDenied(error)) why = message;
  }
  const queue = await deployment.historyQueue().catch(keepReason);
  for (let waited = 0; ; waited += POLL) {
    const depth = await queue?.depth().catch(keepReason);
    if (depth === 0) return 'current';
    if (depth === undefined) {
      terminal.note(`note: Could not check for queued history writes. ${why}`);
      return 'unknown';
    }
    if (waited >= MAX_WAIT) {
      terminal.note(
        `Warning: the history queue still holds about ${plural(depth, 'message')}, so this command may miss events. Check for them once history has caught up.`,
      );
      return 'behind';
    }
    if (waited === POLL && terminal.isInteractive) terminal.note('Waiting up to a minute for queued history writes.');
    await clock.sleep(POLL);
  }
}

/**
 * Reads the depth again after a command's work, because SQS's count can lag by a minute or more. It changes no exit
 * code, since the messages may as well belong to newer events.
 */
export async function recheckHistory(
  { deployment }: HistoryServices,
  before: HistoryState,
  { terminal }: Pick<Context, 'terminal'>,
): Promise<void> {
  if (before !== 'current') return;
  const queue = await deployment.historyQueue().catch(unavailable);
  const depth = (await queue?.depth().catch(unavailable)) ?? 0;
  if (depth === 0) return;
  terminal.note(
    `note: The history queue now holds about ${plural(depth, 'message')}, so this command may have missed recent events. Check for them once history has caught up.`,
  );
}

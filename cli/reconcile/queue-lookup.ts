import type { Source } from '../../lambda/authoring/define-sources.ts';
import type { DedupWindow } from '../../lambda/core/inbox/dedup-window.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OtherPlaces } from '../../lambda/extensions/reconcile/event-status.ts';
import type { Deployment } from '../aws/deployment.ts';
import { READ_VISIBILITY_TIMEOUT, scanDeadLetters } from '../dlq/scan-messages.ts';
import { listDeadLetters } from '../dlq/select-messages.ts';
import type { Context } from '../toolkit/context.ts';

/**
 * Checks the queues for events that have no inbox row. It reads the events queue's depth immediately, and reads the DLQ
 * only when the first such event is looked up.
 */
export async function openQueueLookup(
  deployment: Pick<Deployment, 'queue'>,
  { name }: Source,
  window: DedupWindow | undefined,
  context: Pick<Context, 'terminal' | 'untilInterrupted'>,
): Promise<OtherPlaces> {
  let missed: string | undefined;
  const readLetters = async () => {
    const found = new Map<string, string>();
    await scanDeadLetters(await deployment.queue('eventsDlq'), READ_VISIBILITY_TIMEOUT, context, async (scan) => {
      for await (const deadLetters of listDeadLetters(scan, { queue: 'events', source: name })) {
        for (const { identity, reason } of deadLetters) found.set(identity, reason);
      }
      missed = scan.missed();
    });
    return found;
  };
  let letters: Promise<ReadonlyMap<string, string>> | undefined;
  return {
    window,
    queued: await (await deployment.queue('events')).depth(),
    async reasonInDlq({ key }) {
      letters ??= readLetters();
      const reason = (await letters).get(key);
      // Without this check, a parked event would be reported as one that never arrived.
      if (reason === undefined && missed !== undefined) throw new UserError(missed);
      return reason;
    },
  };
}

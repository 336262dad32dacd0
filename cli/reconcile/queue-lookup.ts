import type { Source } from '../../lambda/authoring/define-sources.ts';
import type { DedupWindow } from '../../lambda/core/inbox/dedup-window.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OtherPlaces } from '../../lambda/extensions/reconcile/event-status.ts';
import type { Deployment } from '../aws/deployment.ts';
import { scanParked } from '../dlq/scan-parked.ts';
import { listDeadLetters } from '../dlq/select-messages.ts';
import type { Context } from '../toolkit/context.ts';

/**
 * Checks the queues for events that have no inbox row. It reads the events queue's depth immediately, and reads what is
 * parked only when the first such event is looked up.
 */
export async function openQueueLookup(
  deployment: Deployment,
  { name }: Source,
  window: DedupWindow | undefined,
  { clock, untilInterrupted }: Pick<Context, 'clock' | 'untilInterrupted'>,
): Promise<OtherPlaces> {
  let missed: string | undefined;
  const readLetters = () =>
    untilInterrupted(async (interruption) => {
      const found = new Map<string, string>();
      const services = { deployment, clock, inbox: await deployment.inbox() };
      const scan = await scanParked(services, { queue: 'events', interruption });
      for await (const deadLetters of listDeadLetters(scan, { source: name }))
        for (const { identity, reason } of deadLetters) found.set(identity, reason);
      missed = scan.missed();
      return found;
    });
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

import { createOperatorQueue } from '../../../cli/aws/operator-queue.ts';
import { redriveDeadLetters } from '../../../cli/dlq/redrive.ts';
import { scanParked } from '../../../cli/dlq/scan-parked.ts';
import { sendingTo } from '../../../cli/dlq/send-dead-letter.ts';
import { systemClock as clock } from '../../../lambda/adapters/system.ts';
import { seconds } from '../../../lambda/core/time.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { parkedIn } from '../../support/parked-in-emulator.ts';
import type { Clients } from './clients.ts';

/** Does the same as `oncehook dlq redrive --all` while the inbox is unavailable, and returns the number of redriven events. */
export async function redriveAll(aws: LocalAws, { sqs }: Clients, interruption: AbortSignal): Promise<number> {
  const queue = async (name: string) =>
    createOperatorQueue({ client: sqs, url: aws.queues[name] ?? '', isLocal: true });
  const parked = async () => ({ ...parkedIn(aws), countUnkept: async () => (await queue('eventsDlq')).depth() });
  const deployment = { queue, parked };
  const inbox = Object({ read: async () => undefined, readWindows: async () => [] });
  // The caller runs this just before the dead letter is sent.
  await clock.sleep(seconds(1));
  let redriven = 0;
  await redriveDeadLetters(
    {
      ...sendingTo(deployment),
      // No event in a run is older than the deduplication window.
      window: undefined,
      inbox,
      clock,
      interruption,
      onOutcome: (_letter, { kind }) => {
        if (kind === 'redriven') redriven += 1;
      },
    },
    await scanParked({ deployment, inbox, clock }, { queue: 'events', interruption }),
    { queue: 'events' },
  );
  return redriven;
}

import { createOperatorQueue } from '../../../cli/aws/operator-queue.ts';
import { redriveDeadLetters } from '../../../cli/dlq/redrive.ts';
import { scanMessages } from '../../../cli/dlq/scan-messages.ts';
import { epochMs, seconds } from '../../../lambda/core/time.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import type { Clients } from './clients.ts';

/** Does the same as `oncehook dlq redrive --all`, and returns the number of redriven events. */
export async function redriveAll({ queues }: LocalAws, { sqs }: Clients, signal: AbortSignal): Promise<number> {
  const queueOf = (name: string) => createOperatorQueue({ client: sqs, url: queues[name] ?? '', isLocal: true });
  const queue = queueOf('events');
  let redriven = 0;
  await scanMessages(queueOf('eventsDlq'), { hide: seconds(30), interruption: signal, onHidden: () => {} }, (scan) =>
    redriveDeadLetters(
      {
        queue,
        // No event in a run is older than the deduplication window.
        window: undefined,
        inbox: {
          read: async () => undefined,
          readWindows: async () => [],
          messages: undefined as never,
          noteRedrive: undefined as never,
          noteUnconfirmed: undefined as never,
          noteSpare: async () => false,
        },
        clock: { now: () => epochMs(Date.now()) },
        interruption: signal,
        onOutcome: (_letter, { kind }) => {
          if (kind === 'redriven') redriven += 1;
        },
      },
      scan,
      { queue: 'events' },
    ),
  );
  return redriven;
}

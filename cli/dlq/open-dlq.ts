import type { DurationMs } from '../../lambda/core/time.ts';
import type { OperatorQueue } from '../aws/operator-queue.ts';
import { type EventServices, openEventServices } from '../records/event-services.ts';
import type { Context } from '../toolkit/context.ts';
import { openTarget, type TargetOptions } from '../toolkit/options.ts';
import { type HeldMessages, holdDeadLetters } from './hold-messages.ts';
import { withHistory } from './parked-in-history.ts';
import type { DlqFilter } from './select-messages.ts';

export interface OpenDlq extends EventServices {
  readonly dlq: OperatorQueue;
  /** Runs `work` on the DLQ's messages, followed by the parked events that only history has. */
  hold<T>(hide: DurationMs, work: (held: HeldMessages, interruption: AbortSignal) => Promise<T>): Promise<T>;
}

/** Opens the dead-letter queue that the options select. */
export async function openDlq(
  options: DlqFilter & TargetOptions,
  context: Context,
  access: 'read' | 'write',
): Promise<OpenDlq> {
  const deployment = await openTarget(options, context);
  const dlq = await deployment.queue(`${options.queue}Dlq`);
  const services = await openEventServices(deployment, context.clock);
  return {
    ...services,
    dlq,
    hold: (hide, work) =>
      holdDeadLetters(dlq, hide, context, (held, interruption) =>
        work(options.queue === 'events' ? withHistory(held, services, interruption, access) : held, interruption),
      ),
  };
}

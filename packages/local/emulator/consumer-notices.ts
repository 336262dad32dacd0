/** A warning about a missing consumer. Only the emulator prints it, because a correct application can have its own reader. */
import { METRICS } from '../../../lambda/contract.ts';
import type { LogFeed } from '../functions/log-feed.ts';

const NO_CONSUMER =
  'a handler emitted a message, but the entry module exports no consumer. Export one, unless your own code reads the outbox queue.';

/** Warns whenever a message reaches the outbox queue while no emulated function reads that queue. */
export function warnAboutUnreadMessages(
  logs: LogFeed,
  isOutboxRead: () => boolean,
  warn: (text: string) => void,
): void {
  logs.subscribe(({ fields }) => {
    if (fields?.[METRICS.outboxDispatched] !== undefined && !isOutboxRead()) warn(NO_CONSUMER);
  });
}

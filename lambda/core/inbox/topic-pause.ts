/**
 * A paused topic has a rate limit of zero: its messages wait for a slot that comes only when they must be parked. The slot
 * is void once the pause has ended. `process/check-limit.ts` applies it.
 */
import { type DurationMs, type EpochMs, seconds } from '../time.ts';
import type { InboxRow } from './inbox-row.ts';

export const EVERY_TOPIC = '*';

export interface TopicPause {
  /** The topic, or {@link EVERY_TOPIC}. */
  readonly topic: string;
  readonly by: string;
  readonly reason: string;
  /** When the pause began, in ISO 8601. */
  readonly at: string;
}

export interface Pauses {
  readonly topics: readonly TopicPause[];
  /** When a pause of any topic last ended. */
  readonly resumedAt?: EpochMs | undefined;
}

/** How long a consumer uses the pauses that it has read, and so how long a pause can take to begin. */
export const PAUSE_CACHE: DurationMs = seconds(15);

/** The `slotIn` of a message that waits for a pause to end. It is the key of no bucket. */
export const PAUSED = 'paused';

export const waitsForResume = ({ slotIn }: Pick<InboxRow, 'slotIn'>): boolean => slotIn === PAUSED;

export const findPause = (pauses: readonly TopicPause[], topic: string): TopicPause | undefined =>
  pauses.find((each) => each.topic === topic) ?? pauses.find((each) => each.topic === EVERY_TOPIC);

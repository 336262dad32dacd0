import type { EpochMs } from '../time.ts';

/** One commit of an event's writes. A replayed event has had several. */
export interface Application {
  /** The claim token of the attempt that marked the event as processed. */
  readonly token: string;
  /** When the writes were committed. */
  readonly at: EpochMs;
  /** The deployment's `release` at that time. Absent if it was not recorded. */
  readonly release: string | undefined;
}

/** What a commit records about the code that made its writes. `at` is needed only if they preceded the processed mark. */
export type Applied = Partial<Pick<Application, 'at' | 'release'>>;

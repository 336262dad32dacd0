import type { EpochMs } from '../time.ts';

/** One commit of an event's writes. A replayed event has had several. */
export interface CommitRecord {
  /** The claim token of the attempt that marked the event as processed. */
  readonly token: string;
  /** When the writes were committed. */
  readonly at: EpochMs;
  /** The deployment's `release` at that time. Absent if it was not recorded. */
  readonly release: string | undefined;
  /** The other releases that ran steps whose results the commit had. Absent if there are none. */
  readonly stepReleases?: readonly string[] | undefined;
}

/** What a commit records about the code that made its writes. `at` is needed only if they preceded the processed mark. */
export type Applied = Partial<Pick<CommitRecord, 'at' | 'release'>>;

/** Selects events by their commit. Both times are inclusive. */
export interface CommitFilter {
  readonly release?: string | undefined;
  readonly appliedAfter?: EpochMs | undefined;
  readonly appliedBefore?: EpochMs | undefined;
}

/** An event without a commit matches only an empty filter. */
export function matchesCommit(
  commit: Pick<CommitRecord, 'at' | 'release'> | undefined,
  { release, appliedAfter, appliedBefore }: CommitFilter,
): boolean {
  if (commit === undefined) return (release ?? appliedAfter ?? appliedBefore) === undefined;
  const { at } = commit;
  return (
    (release === undefined || release === commit.release) && at >= (appliedAfter ?? at) && at <= (appliedBefore ?? at)
  );
}

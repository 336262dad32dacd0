import type { EpochMs } from '../time.ts';

/** One commit of an event's writes. A replayed event has had several. */
export interface Application {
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
export type Applied = Partial<Pick<Application, 'at' | 'release'>>;

/** Selects events by their application. Both times are inclusive. */
export interface ApplicationFilter {
  readonly release?: string | undefined;
  readonly appliedAfter?: EpochMs | undefined;
  readonly appliedBefore?: EpochMs | undefined;
}

/** An event without an application matches only an empty filter. */
export function matchesApplication(
  application: Pick<Application, 'at' | 'release'> | undefined,
  { release, appliedAfter, appliedBefore }: ApplicationFilter,
): boolean {
  if (application === undefined) return (release ?? appliedAfter ?? appliedBefore) === undefined;
  const { at } = application;
  return (
    (release === undefined || release === application.release) &&
    at >= (appliedAfter ?? at) &&
    at <= (appliedBefore ?? at)
  );
}

import type { SourceDescription } from '../../lambda/authoring/describe-entry.ts';

const MS_PER_DAY = 86_400_000;

/** Long enough to investigate a failure after a weekend and a holiday, and cheap to store. */
const SHORTEST_DEFAULT_DAYS = 14;

/** How long an applied event is remembered: a whole number of days, or forever. */
export type DedupWindowDays = number | 'forever';

/**
 * Returns the default dedup window in days, rounded up: 14, or twice the longest retry period of the sources if that is
 * longer.
 */
export function defaultDedupWindowDays(
  sources: readonly { readonly provider: Pick<SourceDescription['provider'], 'retryHorizon'> }[],
): number {
  const horizons = sources.map((source) => source.provider.retryHorizon);

  return Math.max(SHORTEST_DEFAULT_DAYS, ...horizons.map((horizon) => Math.ceil((2 * horizon) / MS_PER_DAY)));
}

/**
 * Returns one message for each source that may redeliver an event after the window has ended, which would apply it
 * twice.
 */
export function windowProblems(windowDays: DedupWindowDays, sources: readonly SourceDescription[]): readonly string[] {
  if (windowDays === 'forever') return [];

  return sources
    .filter((source) => source.provider.retryHorizon > windowDays * MS_PER_DAY)
    .map(
      (source) =>
        `dedupWindowDays is ${daysText(windowDays)}, but source "${source.name}" (${source.provider.name}) may redeliver ` +
        `an event for ${daysText(source.provider.retryHorizon / MS_PER_DAY)}: it would be applied twice. ` +
        `Set at least ${Math.ceil(source.provider.retryHorizon / MS_PER_DAY)}, or omit the setting.`,
    );
}

/**
 * Formats a number of days. It rounds up to hundredths, so that a retry period just above the window does not look
 * equal to it.
 */
const daysText = (days: number): string => `${Math.ceil(days * 100) / 100} ${days === 1 ? 'day' : 'days'}`;

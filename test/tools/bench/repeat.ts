/** The median of the measurements, with its 95% confidence interval. */
export interface Estimate {
  readonly middle: number;
  readonly low: number;
  readonly high: number;
}

/** The default precision: both ends of the interval must be within this fraction of the median. */
const NEAR = 0.1;

/** A tighter precision, for ratios that are within a few percent of their budget. */
export const FINE = 0.02;

/**
 * Repeats a round until every ratio is known within `precision`, or until `limitMs` has passed. Each ratio is computed
 * within one round, so that background load affects both of its terms alike.
 *
 * @param round Receives the round number, so that it can reverse its order in alternate rounds.
 * @param pairs The numerator and denominator of each ratio, by name.
 */
export async function repeat<Name extends string, Ratio extends string>(
  limitMs: number,
  round: (n: number) => Promise<Readonly<Record<Name, number>>>,
  pairs: Readonly<Record<Ratio, readonly [NoInfer<Name>, NoInfer<Name>]>>,
  precision = NEAR,
): Promise<{ readonly values: Readonly<Record<Name, number>>; readonly ratios: Readonly<Record<Ratio, Estimate>> }> {
  const endsAt = performance.now() + limitMs;
  const rounds: Readonly<Record<Name, number>>[] = [];
  const ratios = () =>
    mapValues(pairs, ([own, other]: readonly [Name, Name]) =>
      estimate(rounds.map((values) => values[own] / values[other])),
    );
  do {
    rounds.push(await round(rounds.length));
  } while (performance.now() < endsAt && !Object.values<Estimate>(ratios()).every((ratio) => isNear(ratio, precision)));
  const [first = {} as Readonly<Record<Name, number>>] = rounds;
  return {
    values: mapValues(first, (_, name) => estimate(rounds.map((values) => values[name])).middle),
    ratios: ratios(),
  };
}

const isNear = ({ low, middle, high }: Estimate, precision = NEAR): boolean =>
  low >= middle * (1 - precision) && high <= middle * (1 + precision);

/** With fewer values, even the range from minimum to maximum is not a 95% confidence interval. */
const LEAST_VALUES = 6;

/**
 * Estimates the median from ranks. This assumes no particular distribution, because a busy machine adds a long tail.
 */
export function estimate(values: readonly number[]): Estimate {
  const sorted = values.toSorted((one, other) => one - other);
  const half = (sorted.length - 1) / 2;
  const reach = 0.98 * Math.sqrt(sorted.length);
  const at = (rank: number): number => sorted[Math.min(sorted.length - 1, Math.max(0, rank))] ?? Number.NaN;
  const middle = (at(Math.floor(half)) + at(Math.ceil(half))) / 2;
  if (sorted.length < LEAST_VALUES) return { middle, low: 0, high: Number.POSITIVE_INFINITY };
  return {
    middle,
    low: at(Math.floor(half - reach)),
    high: at(Math.ceil(half + reach)),
  };
}

/** Omits the interval if there were too few rounds for one, and adds ± if it is wide. */
export const formatRatio = (estimate: Estimate): string => {
  const [middle, low, high] = [estimate.middle, estimate.low, estimate.high].map((value) => value.toFixed(2));
  return `${middle}${estimate.high === Number.POSITIVE_INFINITY ? '' : ` (${low} to ${high})`}${isNear(estimate) ? '' : ' ±'}`;
};

const mapValues = <Key extends string, Value, Result>(
  of: Readonly<Record<Key, Value>>,
  map: (value: Value, key: Key) => Result,
): Record<Key, Result> =>
  Object.fromEntries(Object.entries<Value>(of).map(([key, value]) => [key, map(value, key as Key)])) as Record<
    Key,
    Result
  >;

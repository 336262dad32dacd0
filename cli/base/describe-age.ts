const UNITS = [
  ['day', 86_400],
  ['hour', 3600],
  ['minute', 60],
] as const;

/** A duration rounded down to its largest unit that fits twice, such as `90 minutes` or `3 days`. The browser uses it too. */
export function describeAge(ageMs: number): string {
  const seconds = Math.max(0, ageMs / 1000);
  const [unit, size] = UNITS.find(([, each]) => seconds >= 2 * each) ?? ['second', 1];
  const count = Math.floor(seconds / size);
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}

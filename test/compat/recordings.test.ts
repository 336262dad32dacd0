/** Checks the references between the releases' folders. A broken one could drop a recording from the gate in silence. */
import { describe, expect, it } from 'vitest';
import { withoutTokens } from '../support/releases/distinct.ts';
import { allReleases, repeatsOf, storedDeliveries, storedFiles } from '../support/releases/releases.ts';
import { copiesIn, unusedIn } from '../support/releases/store-once.ts';

const releases = allReleases();
const stored = new Map(releases.map((one) => [one, [...storedFiles(one), ...storedDeliveries(one).keys()]]));

describe.each(releases)('release %s', (release) => {
  it('refers only to files and deliveries that another release stores', () => {
    expect([...repeatsOf(release)].filter(([name, holder]) => !stored.get(holder)?.includes(name))).toEqual([]);
  });

  it('stores nothing that an earlier release stores', () => {
    expect([...copiesIn(release, (content) => content)]).toEqual([]);
  });

  it('stores no recording that is never run', () => {
    expect([...unusedIn(release).keys()]).toEqual([]);
  });
});

it('treats recordings as equivalent only if the same rows share a claim token', () => {
  const rows = (...digits: readonly string[]): string =>
    withoutTokens(JSON.stringify(digits.map((digit) => ({ claimToken: digit.repeat(36) }))));

  expect(rows('1', '2')).toBe(rows('4', '3'));
  expect(rows('1', '2')).not.toBe(rows('1', '1'));
});

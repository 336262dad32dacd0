/** Replaces a release's copies of earlier recordings with references, so that a release adds only what is new. */
import { readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { neverRunIn, withoutTokens } from './distinct.ts';
import { allReleases, DELIVERIES, FIXTURES, REPEATS, repeatsOf, storedDeliveries, storedFiles } from './releases.ts';

/** The contents that a release stores, by name. An empty list repeats nothing. */
function contentsOf(release: string): Map<string, string> {
  const files = storedFiles(release)
    .filter((file) => file !== DELIVERIES)
    .map((file) => [file, readFileSync(join(FIXTURES, release, file), 'latin1')] as const);
  return new Map([...files.filter(([, content]) => content !== ''), ...storedDeliveries(release)]);
}

/**
 * Finds the files and deliveries that a release stores although an earlier one has them, and the oldest such release.
 *
 * @param keyOf The part of a content that must be equal.
 */
export function copiesIn(release: string, keyOf: (content: string) => string): Map<string, string> {
  const releases = allReleases();
  const own = contentsOf(release);
  const copies = new Map<string, string>();
  for (const earlier of releases.slice(0, releases.indexOf(release)).toReversed()) {
    for (const [name, content] of contentsOf(earlier)) {
      const mine = own.get(name);
      if (mine !== undefined && keyOf(mine) === keyOf(content)) copies.set(name, earlier);
    }
  }
  return copies;
}

/** Finds the files that a release stores although no test reads them, and the release that stores what runs instead. */
export function unusedIn(release: string): Map<string, string> {
  const stored = storedFiles(release);
  return new Map(
    [...neverRunIn(release)]
      .filter(([file]) => stored.includes(file))
      .map(([file, first]) => [file, repeatsOf(first).get(file) ?? first]),
  );
}

/** Each recorder ends with this. A recording that differs only in its random claim tokens is a copy. */
export function storeOnce(release: string): void {
  replaceWithReferences(release, copiesIn(release, withoutTokens));
  // This comes second, because a recorder's earlier references would hide its new files from the grouping.
  replaceWithReferences(release, unusedIn(release));
}

/** @param copies The release that stores each of the files and deliveries to replace. */
function replaceWithReferences(release: string, copies: ReadonlyMap<string, string>): void {
  const at = (file: string): string => join(FIXTURES, release, file);
  const write = (file: string, lines: readonly string[]): void =>
    lines.length === 0
      ? rmSync(at(file), { force: true })
      : writeFileSync(at(file), lines.map((line) => `${line}\n`).join(''));
  const own = contentsOf(release);

  // A recorder that runs again replaces the references that it left.
  const repeats = [...[...repeatsOf(release)].filter(([name]) => !own.has(name)), ...copies];
  write(REPEATS, repeats.map(([name, holder]) => `${holder} ${name}`).toSorted());
  write(
    DELIVERIES,
    [...storedDeliveries(release)].flatMap(([name, line]) => (copies.has(name) ? [] : line)),
  );
  for (const file of storedFiles(release).filter((name) => copies.has(name))) {
    rmSync(at(file));
    for (let folder = dirname(at(file)); readdirSync(folder).length === 0; folder = dirname(folder)) rmdirSync(folder);
  }
}

/**
 * `npm run bench`: runs each benchmark in its own process, so that one that fails stops no other. Each prints its own table.
 *
 * `-- --seconds N` limits the duration of each comparison with the alternatives. `--baseline DIR` adds ratios to another
 * checkout, such as the last release, with its dependencies installed. `--cpu` runs only the response times, and the CPU time
 * of single events and cold starts. It exits with 1 if a benchmark fails, or a deterministic result misses its budget.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const { values } = parseArgs({
  options: { seconds: { type: 'string' }, baseline: { type: 'string' }, cpu: { type: 'boolean' } },
});

const BENCHMARKS: readonly (readonly [file: string, ...args: string[]])[] = [
  ['alternatives.ts', ...process.argv.slice(2)],
  ['contention.ts'],
  ['busy-items/main.ts'],
  ['strict-checks.ts'],
  ['route.ts'],
  ['probes.ts'],
  ['tenant-names.ts'],
  ['flow/main.ts', ...(values.baseline === undefined ? [] : ['--baseline', values.baseline])],
  ['history/main.ts'],
  ['history/retry.ts'],
  ['history/corrections.ts'],
  ['history/incidents.ts'],
  ['history/payload-search.ts'],
  ['history/selection.ts'],
  ['sizes.ts'],
];

const failed = BENCHMARKS.slice(0, values.cpu === true ? 1 : undefined).filter(
  ([file, ...args]) =>
    spawnSync(process.execPath, ['--expose-gc', join(import.meta.dirname, file), ...args], { stdio: 'inherit' })
      .status !== 0,
);
if (failed.length > 0) {
  console.error(`\nFailed: ${failed.map(([file]) => file).join(', ')}`);
  process.exitCode = 1;
}

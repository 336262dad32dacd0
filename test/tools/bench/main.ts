/**
 * `npm run bench`: runs each benchmark in its own process, so that one that fails stops no other. Each prints its own table.
 *
 * `-- --seconds N` limits the duration of each comparison with the alternatives. `--baseline DIR` adds ratios to another
 * checkout, such as the last release, with its dependencies installed. `--cpu` runs only the response times, and the CPU time
 * of single events and cold starts. `--smallest` runs each benchmark once on a small input, and prints no table.
 * It exits with 1 if a benchmark fails, or a deterministic result misses its budget.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { SMALLEST_VARIABLE } from './smallest.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '300' },
    baseline: { type: 'string' },
    cpu: { type: 'boolean', default: false },
    smallest: { type: 'boolean', default: false },
  },
});
const { seconds, cpu, smallest } = values;
const baseline = values.baseline === undefined ? [] : ['--baseline', values.baseline];

const BENCHMARKS: readonly (readonly [file: string, ...args: string[]])[] = [
  ['alternatives.ts', '--seconds', smallest ? '0' : seconds, ...baseline, ...(cpu ? ['--cpu'] : [])],
  ['whole-path.ts', '--seconds', smallest ? '0' : '30'],
  ['contention.ts'],
  ['busy-items/main.ts', ...(smallest ? ['one-account'] : [])],
  ['strict-checks.ts'],
  ['route.ts'],
  ['probes.ts'],
  ['tenant-names.ts'],
  ['flow/main.ts', ...baseline, ...(smallest ? ['requests', 'message-requests'] : [])],
  ['history/main.ts'],
  ['history/retry.ts'],
  ['history/corrections.ts'],
  ['history/incidents.ts'],
  ['history/payload-search.ts'],
  ['history/selection.ts'],
  ['erasure.ts'],
  ['sizes.ts'],
];

const failed: string[] = [];
for (const [file, ...args] of cpu ? BENCHMARKS.slice(0, 1) : BENCHMARKS) {
  const start = performance.now();
  const { status } = spawnSync(process.execPath, ['--expose-gc', join(import.meta.dirname, file), ...args], {
    stdio: ['ignore', smallest ? 'ignore' : 'inherit', 'inherit'],
    env: { ...process.env, [SMALLEST_VARIABLE]: smallest ? '1' : '' },
  });
  if (status !== 0) failed.push(file);
  else if (smallest) console.log(`${file} ran in ${Math.round((performance.now() - start) / 1000)} s`);
}
if (failed.length > 0) {
  console.error(`\nFailed: ${failed.join(', ')}`);
  process.exitCode = 1;
}

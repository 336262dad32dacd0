/** `npm run bench -- --smallest` only shows that each benchmark still runs. It reduces the sizes, and judges no result. */
export const SMALLEST_VARIABLE = 'ONCEHOOK_BENCH_SMALLEST';

export const IS_SMALLEST = process.env[SMALLEST_VARIABLE] === '1';

/** The size of a benchmark's input: a tenth of the usual one under `--smallest`. */
export const sized = (size: number): number => (IS_SMALLEST ? size / 10 : size);

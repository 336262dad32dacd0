/**
 * Compares a printed result with its printed budget, so that a table and the exit code cannot disagree.
 *
 * A budget is empty, `equal`, or one limit for each number of the result, such as `2 / ≤ 5`. A limit without `≤` or `≥`
 * is exact. Units are ignored, and so is a remark in parentheses after the result.
 */

import { IS_SMALLEST } from './smallest.ts';

/** `varies` marks a result that depends on the machine or on chance, such as a real time or the size of a heap. */
export type Row = readonly [measure: string, budget: string, result: string, varies?: 'varies'];

const numberIn = (text: string): number => Number(/-?\d[\d.]*/.exec(text.replaceAll(',', ''))?.[0]);

/** A result that lacks a number is not within its budget. */
export function isWithin(budget: string, result: string): boolean {
  if (budget === '') return true;
  const values = result
    .replace(/ \(.*/, '')
    .split(/ \/ | and /)
    .map(numberIn);
  if (budget === 'equal') return values.length === 2 && values[0] === values[1];
  const limits = budget.split(' / ');
  return limits.length === values.length && values.every((value, n) => meets(limits[n] ?? '', value));
}

function meets(limit: string, value: number): boolean {
  if (limit.startsWith('≤')) return value <= numberIn(limit);
  if (limit.startsWith('≥')) return value >= numberIn(limit);
  return value === numberIn(limit);
}

const print = (cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);

export function printHeading(title: string, results: readonly string[] = ['Measured']): void {
  const headings = [title, 'Budget', ...results];
  console.log();
  print(headings);
  print(headings.map(() => '---'));
}

/**
 * Prints a row, and marks a result that misses its budget. Unless that result varies, the process will exit with 1.
 *
 * @param others Further columns, to which the budget does not apply.
 */
export function printRow([measure, budget, result, varies]: Row, others: readonly string[] = []): void {
  const isMissed = !IS_SMALLEST && !isWithin(budget, result);
  if (isMissed && varies === undefined) process.exitCode = 1;
  const mark = varies === undefined ? '**FAILED**' : '**over budget**';
  print([measure, budget, isMissed ? `${result} ${mark}` : result, ...others]);
}

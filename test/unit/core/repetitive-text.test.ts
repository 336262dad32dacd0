/**
 * A customer can put megabytes of repetitive text into a payload, and a tenant into its secret. Each case takes
 * milliseconds, and would run for minutes if its pattern backtracked quadratically.
 */
import { expect, it } from 'vitest';
import { createStackMapper } from '../../../lambda/adapters/source-map.ts';
import { describeFailure, summarise } from '../../../lambda/core/failure.ts';
import { describeIssues } from '../../../lambda/core/handler/describe-issues.ts';
import { describePasteMistake } from '../../../lambda/core/pasted-value.ts';
import { toUnavailable } from '../../../lambda/extensions/postgres/transaction/errors.ts';
import { localSettingsOf } from '../../../lambda/extensions/postgres/transaction/sql-text.ts';

const repeated = (text: string): string => text.repeat(4_000_000 / text.length);

it("summarizes an error that repeats the start of PostgreSQL's message about NUL", () => {
  const text = repeated('invalid byte sequence for encoding ');

  expect(summarise(new Error(text)).message).toBe(text.slice(0, 300));
  expect(summarise(new Error('invalid byte sequence for encoding "UTF8": 0x00')).message).toContain('cannot hold NUL');
});

it.each(['file://', ' ('])('finds the location of a reworded error whose stack quotes a repeated %j', (text) => {
  const error = new Error(`no product\n    at ${repeated(text)}x\n    at ${repeated(text)}:1:1`);
  // V8 renders the stack when it is first read.
  expect(error.stack).toContain('no product');
  error.message = 'the order failed';

  expect(describeFailure(error, createStackMapper('/bundle.mjs')).location).toContain('repetitive-text.test.ts');
});

it("describes a schema's message that quotes escaped quotes", () => {
  const message = `must be a number but got "${repeated('\\"')}`;

  expect(describeIssues([{ message }])).toMatch(/expected number$/);
});

it("examines a tenant's secret of equals signs", () => {
  expect(describePasteMistake(repeated('='))).toBeUndefined();
  expect(describePasteMistake(`"abc${repeated('=')}"`)).toBe('has surrounding quotes');
});

it.each(['a', 'Unable to require(', 'unable to get '])("explains a driver's error that repeats %j", (text) => {
  expect(toUnavailable(new Error(repeated(text))).message).toMatch(/^Cannot reach PostgreSQL/);
});

it('finds the local settings of SQL with a literal that repeats set_config', () => {
  const sql = `select set_config('app.user', '7', true); insert into notes values ('${repeated('set_config(')}')`;

  expect(localSettingsOf(sql)).toEqual(['app.user']);
});

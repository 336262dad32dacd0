/** Node.js 20 has no `JSON.rawJSON`, and gives a reviver no source text. These tests remove both in a child process. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const urlOf = (file: string): string => new URL(`../../../lambda/${file}`, import.meta.url).href;

/** Returns the expression's value as text, or the message that it throws. */
function evaluate(expression: string): string {
  const program = `
    const { parse } = JSON;
    JSON.parse = (text, reviver) => parse(text, reviver && ((key, value) => reviver(key, value)));
    delete JSON.rawJSON;
    const { parseJson, stringifyJson } = await import('${urlOf('core/encoding/json.ts')}');
    const { encodeStoredValue } = await import('${urlOf('core/encoding/stored-value.ts')}');
    const { toJsonb } = await import('${urlOf('extensions/postgres/jsonb.ts')}');
    try {
      console.log(String(${expression}));
    } catch (error) {
      console.log(error.message);
    }`;
  return execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' }).trim();
}

it.each([
  'stringifyJson({ id: 9007199254740993n })',
  'toJsonb({ id: 706405506930370084n })',
  'encodeStoredValue([1e-200, 9007199254740993n], "result").json.S',
])('%s throws instead of rounding, and does not quote the number', (expression) => {
  expect(evaluate(expression)).toMatch(/^\D*Node\.js 22 or later\D*$/);
});

it('writes a bigint whose digits a number keeps', () => {
  expect(evaluate('toJsonb([7n, -9007199254740991n, 10n ** 20n])')).toBe('[7,-9007199254740991,100000000000000000000]');
});

it('parses a large integer with all its digits', () => {
  expect(evaluate(`parseJson('{"a":[9007199254740993,1.5,"12"]}').a`)).toBe('9007199254740993,1.5,12');
});

it('refuses a malformed number beside a large integer', () => {
  expect(evaluate(`parseJson('[9007199254740993,01]')`)).toMatch(/JSON/);
});

import * as v from 'valibot';
import { expect, it } from 'vitest';
import * as z from 'zod';
import * as z3 from 'zod/v3';
import { describeIssues } from '../../../lambda/core/handler/describe-issues.ts';
import type { StandardSchema } from '../../../lambda/core/handler/standard-schema.ts';

const PREFIX = 'the body does not match the schema at a: 1 problem(s)';
const PRIVATE = 'card 4242, an array';

it.each<[string, StandardSchema<unknown>, string]>([
  ['zod', z.object({ a: z.number() }), 'number'],
  ['zod', z.object({ a: z.number({ error: ({ input }) => `bad: ${input}` }) }), 'number'],
  ['zod', z.object({ a: z.email() }), 'email'],
  ['zod', z.object({ a: z.iso.datetime() }), 'datetime'],
  ['zod', z.object({ a: z.enum(['string', 'y']) }), 'one of the allowed values'],
  ['zod', z.object({ a: z.union([z.number(), z.null()]) }), 'number or null'],
  ['zod 3', z3.object({ a: z3.boolean() }), 'boolean'],
  ['zod 3', z3.object({ a: z3.enum(['x', 'y']) }), 'one of the allowed values'],
  ['valibot', v.object({ a: v.union([v.number(), v.null()]) }), 'number or null'],
  ['valibot', v.object({ a: v.object({}) }), 'object'],
  ['valibot', v.object({ a: v.pipe(v.string(), v.email()) }), 'email'],
  ['valibot', v.object({ a: v.picklist(['string', 'y']) }), 'one of the allowed values'],
])(
  'describeIssues gives the type that %s expected, without the received value (case %#)',
  async (_vendor, schema, expected) => {
    const { issues = [] } = await schema['~standard'].validate({ a: PRIVATE });

    expect(describeIssues(issues)).toBe(`${PREFIX}, expected ${expected}`);
  },
);

it('describeIssues says that a missing key needs a value', async () => {
  const { issues = [] } = await v.object({ a: v.number() })['~standard'].validate({});

  expect(describeIssues(issues)).toBe(`${PREFIX}, expected a value`);
});

it('describeIssues reads the expected type from the message if the validator gives nothing else', () => {
  const message = `a must be a \`number\` type, but the final value was: ${PRIVATE}`;

  expect(describeIssues([{ path: ['a'], message }])).toBe(`${PREFIX}, expected number`);
});

it('describeIssues does not quote the message or expected value of a custom issue, which may contain payload data', () => {
  const issue = { path: ['a'], message: 'must be 4242', expected: 'jo@example.com' };

  expect(describeIssues([issue])).toBe(PREFIX);
});

/** A handler can use Prisma's native engine without `fromPrisma`. Its errors quote the row. */
import { expect, it } from 'vitest';
import { describeFailure } from '../../../lambda/core/failure.ts';

it.each([
  'Raw query failed. Code: `23514`. Message: `ERROR: violates check\nDETAIL: Failing row contains (4242).`',
  'Raw query failed. Code: `23505`. Message: `Key (id)=(4242) already exists.`',
  'QueryError(PostgresError { code: "23514", message: "violates check", detail: Some("Failing row contains (4242).") })',
])('keeps the SQLSTATE, and omits the row, of: %s', (reason) => {
  const error = Object.assign(new Error(`\nInvalid invocation:\n\n${reason}`), {
    name: 'PrismaClientKnownRequestError',
  });

  expect(describeFailure(error, undefined).message).toMatch(/^(?!.*4242).*Code: `235/s);
});

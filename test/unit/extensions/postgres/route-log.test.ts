import { format } from 'node:util';
import { DrizzleQueryError } from 'drizzle-orm';
import { expect, it } from 'vitest';
import { respondToError } from '../../../../lambda/extensions/postgres/route/responses.ts';

it("logs a route's SQL error with its location and without its parameters", () => {
  const lines: string[] = [];
  const log = (...parts: unknown[]) => void lines.push(format(...parts));

  respondToError(
    { warn: log, error: log },
    new DrizzleQueryError('insert into users', ['a@example.com'], new Error('no')),
  );

  expect(lines.join()).toContain('route-log.test.ts');
  expect(lines.join()).not.toContain('a@example.com');
});

import { expect, it } from 'vitest';
import { Permanent, RetryLater } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';

class NoCustomer extends Permanent {}

it.each([
  ['a subclass of Permanent', 'NoCustomer', 'permanent', new NoCustomer()],
  ['any error', 'Permanent', 'permanent', new Error()],
  ['RetryLater', 'Busy', 'failed', new RetryLater(1, 'busy')],
])('%s with the name %s ends as %s', async (_title, name, outcome, error) => {
  const attempted = await attempt(() => Promise.reject(Object.assign(error, { name })), { body: {} });

  expect(attempted.outcome).toBe(outcome);
});

import { expect, it } from 'vitest';
import { aStack } from './a-stack.ts';
import { lambda } from './template.ts';

it("passes the release to the functions that run the user's code, and to no other", () => {
  const { template } = aStack({ context: { release: 'v1.2.0+3f9a1c' } });
  const releaseOf = (name: string) => lambda(template, name).Properties.Environment.Variables.ONCEHOOK_RELEASE;

  expect(['Receive', 'RetriesWork', 'Consume'].map(releaseOf)).toEqual(Array(3).fill('v1.2.0+3f9a1c'));
  expect(releaseOf('OutboxDispatch')).toBeUndefined();
});

it.each(['', '3f9a1c\n', '--yes', 'a'.repeat(65)])('rejects the release %j', (release) => {
  expect(() => aStack({ context: { release } }).template).toThrow('release must be up to 64 letters');
});

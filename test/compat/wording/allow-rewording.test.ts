import { expect, it } from 'vitest';
import { allowRewording } from './allow-rewording.ts';

const RELEASED = {
  warnings: [{ warning: 'late-name', advice: 'Old.' }],
  messages: [{ status: 'waiting', note: 'Old.' }],
  lastError: { message: 'stored' },
  result: { advice: 'stored' },
};

it('accepts reworded advice and notes', () => {
  expect(JSON.parse(JSON.stringify(RELEASED).replaceAll('Old.', 'New.'))).toMatchObject(allowRewording(RELEASED));
});

it.each([
  { warnings: [] },
  { warnings: [{ warning: 'late-name' }] },
  { warnings: [{ warning: 'late-name', advice: '' }] },
  { warnings: [{ warning: 'renamed', advice: 'Old.' }] },
  { messages: [{ status: 'waiting', note: null }] },
  { messages: [{ status: 'renamed', note: 'Old.' }] },
  { lastError: { message: 'changed' } },
  { result: { advice: 'changed' } },
])('rejects %j', (change) => {
  expect({ ...RELEASED, ...change }).not.toMatchObject(allowRewording(RELEASED));
});

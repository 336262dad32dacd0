import { describe, expect, it } from 'vitest';
import { summarise } from '../../../lambda/core/outcome.ts';

const strange = (changes: object): Error => Object.assign(new Error('x'), changes);

describe('the stored summary of an error', () => {
  it.each<[string, unknown, { readonly name: string; readonly message: string }]>([
    ['an ordinary error', new TypeError('boom'), { name: 'TypeError', message: 'boom' }],
    ['an error whose message is an object', strange({ message: { a: 1 } }), { name: 'Error', message: '' }],
    ['an error without a message', strange({ message: undefined }), { name: 'Error', message: '' }],
    ['an error without a name', strange({ name: undefined }), { name: 'object', message: 'x' }],
    ['an error whose name is a symbol', strange({ name: Symbol('n') }), { name: 'object', message: 'x' }],
    ['a thrown string', 'boom', { name: 'string', message: 'something that is not an Error was thrown' }],
  ])('has a string name and message for %s', (_case, error, summary) => {
    expect(summarise(error)).toEqual(summary);
  });

  it.each([
    ['x'.repeat(300), 300],
    ['x'.repeat(301), 300],
    [`${'x'.repeat(299)}🚢`, 299],
    [`${'x'.repeat(298)}🚢`, 300],
  ])('is truncated to 300 UTF-16 units without splitting a character (%#)', (message, length) => {
    const summary = summarise(strange({ name: message, message }));

    expect([summary.name.length, summary.message.length]).toEqual([length, length]);
  });
});

import { describe, expect, it } from 'vitest';
import { cutText } from '../../../lambda/core/encoding/cut-text.ts';

describe('cutText with a limit of 3', () => {
  it.each([
    ['', ''],
    ['abc', 'abc'],
    ['abcd', 'abc'],
    ['ab🚢', 'ab'],
    ['a🚢', 'a🚢'],
    ['a🚢b', 'a🚢'],
    ['🚢🚢', '🚢'],
  ])('truncates %j to %j, without splitting a surrogate pair', (text, cut) => {
    expect(cutText(text, 3)).toBe(cut);
  });
});

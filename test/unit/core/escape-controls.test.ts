import { describe, expect, it } from 'vitest';
import { escapeControls } from '../../../lambda/core/encoding/escape-controls.ts';

describe('escapeControls', () => {
  it.each([
    ['a sequence that sets the terminal title', '\u001b]0;x\u0007', '\\u001b]0;x\\u0007'],
    ['a single-byte control sequence introducer', '\u009b31m', '\\u009b31m'],
    ['the DEL character', 'a\u007f', 'a\\u007f'],
    ['line terminators', 'a\r\n\u0085\u2028\u2029b', 'a\\u000d\\u000a\\u0085\\u2028\\u2029b'],
    ['a right-to-left override', 'evt\u202e1', 'evt\\u202e1'],
    ['a format character outside the BMP', '\u{e0001}', '\\udb40\\udc01'],
  ])('escapes %s', (_what, text, shown) => {
    expect(escapeControls(text)).toBe(shown);
  });

  it('leaves tabs and printable text unchanged', () => {
    const text = 'evt_1\tKäse 東京 🧀 "\\';

    expect(escapeControls(text)).toBe(text);
  });

  it('keeps JSON valid and its value unchanged', () => {
    const value = { id: '\u001b[31m \u009b \u2028 \u{e0001} \u007f 🧀' };

    expect(JSON.parse(escapeControls(JSON.stringify(value)))).toEqual(value);
  });
});

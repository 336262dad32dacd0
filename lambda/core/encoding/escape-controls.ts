/**
 * Makes untrusted text safe for a terminal or log. Control characters, line separators and bidirectional overrides
 * become `\uXXXX` escapes, so JSON text keeps its meaning. Tabs are unchanged.
 */
export const escapeControls = (text: string): string =>
  !/[^ -~]/.test(text)
    ? text
    : text.replaceAll(new RegExp(CONTROLS, 'gu'), (character) =>
        Array.from({ length: character.length }, (_, n) => escaped(character.charCodeAt(n))).join(''),
      );

/**
 * A string instead of a regex literal, for which V8 would load the Unicode property tables at every cold start. Most
 * log lines are ASCII and never need them.
 */
const CONTROLS = '(?!\\t)[\\p{C}\\p{Zl}\\p{Zp}]';

const escaped = (unit: number): string => `\\u${unit.toString(16).padStart(4, '0')}`;

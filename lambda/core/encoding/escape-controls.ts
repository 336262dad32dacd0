/**
 * Text that others wrote, for a terminal or a log: what moves a cursor, ends a line or turns letters around is written as JSON
 * escapes it. So JSON text means the same as before. Tabs stay.
 */
export const escapeControls = (text: string): string =>
  text.replaceAll(/(?!\t)[\p{C}\p{Zl}\p{Zp}]/gu, (character) =>
    Array.from({ length: character.length }, (_, n) => escaped(character.charCodeAt(n))).join(''),
  );

const escaped = (unit: number): string => `\\u${unit.toString(16).padStart(4, '0')}`;

/** Longer than any name that Oncehook keeps. */
const MAX_SHOWN_CHARACTERS = 400;

/** Text that others wrote, for a terminal: on one line, cut, and nothing in it that moves a cursor. */
export const printable = (text: string): string =>
  text.slice(0, MAX_SHOWN_CHARACTERS).replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');

/** Quotes text for a shell where necessary, since printed IDs get pasted into commands. */
export const shellWord = (text: string): string =>
  /^[\w@%+:,./-][\w@%+:,./#=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** A count with its noun: `1 event`, `2 events`. */
export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

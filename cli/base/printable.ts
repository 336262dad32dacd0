/** Longer than any ID or name that Oncehook stores, so those are never truncated. */
const MAX_SHOWN_CHARACTERS = 400;

/** Makes untrusted text safe for a terminal: truncates it and replaces line breaks and control characters with `?`. */
export const printable = (text: string): string =>
  text.slice(0, MAX_SHOWN_CHARACTERS).replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');

/** Quotes text for a shell where necessary, since printed IDs get pasted into commands. */
export const shellWord = (text: string): string =>
  /^[\w@%+:,./-][\w@%+:,./#=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** Whether a word has the form of an option, such as `-h` or `--last=7d`. A random ID that starts with `-` rarely does. */
export const isOptionLike = (word: string): boolean => /^-[A-Za-z-]*(=|$)/.test(word);

/** A count with its noun: `1 event`, `2 events`. */
export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

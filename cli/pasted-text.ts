/** Characters that copying and pasting leave around a value. */

const PADDING = /^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu;
const QUOTED = /^["'`“”‘’„](.*)["'`“”‘’]$/su;

/** The text without surrounding whitespace, invisible characters and quotes. */
export const withoutResidue = (text: string): string =>
  text.replace(PADDING, '').replace(QUOTED, '$1').replace(PADDING, '');

/** Names what seems to have been copied by accident, or returns `undefined`. */
export function residueOf(text: string): string | undefined {
  if (/\p{Cf}/u.test(text)) return 'invisible characters';
  if (QUOTED.test(text.trim())) return 'surrounding quotes';
  return text === text.trim() ? undefined : 'leading or trailing whitespace';
}

/** Advice for an ID that was not found, if it seems to have been pasted badly. */
export function pastedIdAdvice(id: string): string | undefined {
  const residue = residueOf(id);
  return residue === undefined ? undefined : `The ID has ${residue}. Correct it and try again.`;
}

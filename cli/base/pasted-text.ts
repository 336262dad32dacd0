/** Detects and removes the quotes, whitespace and invisible characters that pasting leaves around a value. */
import { QUOTED, residueOf } from '../../lambda/core/pasted-value.ts';

export { residueOf };

const PADDING = /^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu;

/** The text without surrounding whitespace, invisible characters and quotes. */
export const trimPasted = (text: string): string =>
  text.replace(PADDING, '').replace(QUOTED, '$1').replace(PADDING, '');

/** An ID without the byte order mark and carriage return that `$(cat ids.txt)` leaves of a file from Windows. */
export const withoutLineMarks = (id: string): string => id.replaceAll(/^\uFEFF|\r+$/g, '') || id;

/** Omits the blank lines of a list of IDs. A list of nothing else is kept, because no IDs can mean a wider selection. */
export function withoutBlankLines(ids: readonly string[]): readonly string[] {
  const filled = ids.filter((id) => id.trim() !== '');
  return filled.length === 0 ? ids : filled;
}

/** Advice for an ID that was not found, if it seems to have been pasted badly. */
export function pastedIdAdvice(id: string): string | undefined {
  const residue = residueOf(id);
  return residue === undefined ? undefined : `The ID has ${residue}. Correct it and try again.`;
}

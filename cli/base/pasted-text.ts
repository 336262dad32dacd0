/** Detects and removes the quotes, whitespace and invisible characters that pasting leaves around a value. */
import { QUOTED, residueOf } from '../../lambda/core/pasted-value.ts';

export { residueOf };

const PADDING = /^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu;

/** The text without surrounding whitespace, invisible characters and quotes. */
export const withoutResidue = (text: string): string =>
  text.replace(PADDING, '').replace(QUOTED, '$1').replace(PADDING, '');

/** Advice for an ID that was not found, if it seems to have been pasted badly. */
export function pastedIdAdvice(id: string): string | undefined {
  const residue = residueOf(id);
  return residue === undefined ? undefined : `The ID has ${residue}. Correct it and try again.`;
}

/** Truncates a string to at most `max` UTF-16 code units, without splitting a surrogate pair. */
export function cutText(text: string, max: number): string {
  if (text.length <= max) return text;
  const endsInside = (text.codePointAt(max - 1) ?? 0) > 0xffff;
  return text.slice(0, endsInside ? max - 1 : max);
}

/** Like {@link cutText}, but a truncated string ends with `…`, which counts toward `max`. */
export const shorten = (text: string, max: number): string =>
  text.length <= max ? text : `${cutText(text, max - 1)}…`;

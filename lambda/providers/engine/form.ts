/**
 * The fields of a form, in order. Unlike `URLSearchParams`, it never substitutes a character.
 *
 * @throws URIError if percent escapes are not UTF-8.
 */
export const formFields = (text: string): readonly (readonly [string, string])[] =>
  text
    .replace(/^\?/, '')
    .split('&')
    .filter((field) => field !== '')
    .map((field) => {
      const at = field.includes('=') ? field.indexOf('=') : field.length;
      return [decode(field.slice(0, at)), decode(field.slice(at + 1))];
    });

/** A percent sign that does not start an escape is kept as it is. */
const decode = (text: string): string =>
  decodeURIComponent(text.replaceAll('+', ' ').replace(/%(?![0-9a-f]{2})/gi, '%25'));

/** A form as an object of strings; a repeated field is an array. @throws URIError as {@link formFields} does. */
export function formObject(text: string): Readonly<Record<string, string | readonly string[]>> {
  const form = new Map<string, string[]>();
  for (const [name, value] of formFields(text)) form.getOrInsert(name, []).push(value);
  return Object.fromEntries(
    [...form].map(([name, values]) => [name, values.length === 1 ? String(values[0]) : values]),
  );
}

/** Whether the text starts like a JSON object or array. A form never does, because its brackets are percent-encoded. */
export const looksLikeJson = (text: string): boolean => /^\s*[[{]/.test(text);

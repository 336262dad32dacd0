import { secretTexts } from './secret-cache.ts';

/** A shorter value, such as `true` or a port, occurs in errors by chance. */
const MIN_CHARACTERS = 6;

/** The fields of a database's secret that say where it is, which an error needs to show. */
const PUBLIC_FIELD = /^(engine|host|port|dbname|username|db(Instance|Cluster)Identifier)$/;

/**
 * The Base64 characters that depend only on the text, for each of the three positions that it can have in a longer
 * value, such as the `user:password` of a Basic header.
 */
const base64FormsOf = (text: string): readonly string[] =>
  [0, 1, 2].map((offset) => {
    const bytes = Buffer.from(' '.repeat(offset) + text);
    return bytes.toString('base64').slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
  });

/** Makes `withoutSecrets` replace a value, the strings in it if it is JSON, and its password if it is a URL. */
export function rememberSecret(value: string): string {
  const text = value.trim().toWellFormed();
  if (text.length < MIN_CHARACTERS || secretTexts().has(text)) return value;
  for (const form of [text, encodeURIComponent(text), JSON.stringify(text).slice(1, -1), ...base64FormsOf(text)])
    secretTexts().add(form);
  try {
    if (URL.canParse(text)) {
      const { username, password } = new URL(text);
      // A local database has `postgres` for both, and that word is in many errors.
      if (password !== username) rememberSecret(decodeURIComponent(rememberSecret(password)));
    } else {
      JSON.parse(text, (name, member) =>
        typeof member === 'string' && !PUBLIC_FIELD.test(name) ? rememberSecret(member) : member,
      );
    }
  } catch {
    // The value has no parts.
  }
  return value;
}

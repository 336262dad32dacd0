/**
 * Detects text that was copied by accident along with a value, such as quotes or a variable name. No result quotes the
 * value.
 */

/** A text in straight or typographic quotes. The group is the text. */
export const QUOTED = /^["'`“”‘’„](.*)["'`“”‘’]$/su;

/** A line of a .env, YAML or JSON file. A trailing `=` is base64 padding, unless it follows an upper-case variable name. */
export const ASSIGNMENT =
  /^\s*(?:(?:#\s*)?(?:export\s+|set\s+|\$env:)?"?([A-Za-z_][\w.-]*)"?(?:\s*=\s*[^=\s]|: )|([A-Z]+(?:_[A-Z0-9]+)+)=$)/;

/** Names what seems to have been copied by accident, or returns `undefined`. */
export function residueOf(text: string): string | undefined {
  if (/\p{Cf}/u.test(text)) return 'invisible characters';
  if (QUOTED.test(text.trim())) return 'surrounding quotes';
  return text === text.trim() ? undefined : 'leading or trailing whitespace';
}

/** Why a secret was probably pasted wrongly. Completes "The secret …". */
export const describePasteMistake = (secret: string): string | undefined =>
  describePossibleMistake(secret) ?? describeClearMistake(secret);

/**
 * Describes what may be a paste mistake, but can also occur in a correct secret, such as a generated one that contains
 * `=` or ` #`.
 */
export function describePossibleMistake(secret: string): string | undefined {
  if (/^\s*\{\s*".*\}\s*$/s.test(secret)) return 'is a JSON object instead of a plaintext value';
  if (/^\s*\[\s*["{].*\]\s*$/s.test(secret)) return 'is a JSON array instead of a plaintext value';
  // Base64 padding before a closing quote is not an assignment. The lookbehind keeps the search linear.
  if (ASSIGNMENT.test(secret.replace(/(?<!=)=+["'`”’]$/u, ''))) return 'looks like a variable assignment (NAME=value)';
  return /\s#/.test(secret) ? 'seems to end with a comment (# …)' : undefined;
}

/** The mistakes that are certain enough to reject a secret. */
export function describeClearMistake(secret: string): string | undefined {
  const [, name = '', nameWithoutValue] = ASSIGNMENT.exec(secret) ?? [];
  const isVariable = /^[A-Z][A-Z0-9]*_[A-Z0-9_]+$/.test(name) || /secret|token|password|key$/i.test(name);
  if (isVariable || nameWithoutValue !== undefined) return describePossibleMistake(secret);
  if (/[•●…]|\*{4}/.test(secret)) return 'looks masked or truncated';
  const residue = residueOf(secret);
  return residue === undefined ? undefined : `has ${residue}`;
}
